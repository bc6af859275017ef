"""Prometheus' redis_exporter with its default settings."""
import contextlib
import http.client
import os
import socket
import subprocess
import time
import unittest

URL = os.environ["REDIS_URL"]


def free_port() -> int:
    """Avoids the ephemeral range, where an outgoing connection could take the port before the exporter binds it."""
    for port in range(17050, 17100):
        with contextlib.suppress(OSError), socket.create_server(("127.0.0.1", port)):
            return port
    raise RuntimeError("the exporter needs a free port from 17050 to 17099: stop a process that listens on one")


def scrape(exporter: subprocess.Popen[bytes], port: int) -> dict[str, float]:
    """Retries until the exporter listens, and returns the value of each series."""
    deadline = time.monotonic() + 30
    while exporter.poll() is None and time.monotonic() < deadline:
        connection = http.client.HTTPConnection("127.0.0.1", port, timeout=30)
        with contextlib.closing(connection), contextlib.suppress(ConnectionRefusedError):
            connection.request("GET", "/metrics")
            lines = connection.getresponse().read().decode().splitlines()
            return {series: float(value) for series, value in (line.rsplit(" ", 1) for line in lines if not line.startswith("#"))}
    raise RuntimeError(f"the exporter did not listen on port {port}: see its log above")


class Exporter(unittest.TestCase):
    def test_scrape(self) -> None:
        for command in ["FLUSHDB", "SET a 1", "SET b 2", "SET c 3 EX 600"]:
            self.assertEqual(subprocess.check_output(["redis-cli", "-u", URL + "/15", *command.split()], text=True), "OK\n")
        port = free_port()
        with subprocess.Popen(["prometheus-redis-exporter", "-redis.addr", URL, "-web.listen-address", f"127.0.0.1:{port}"]) as exporter:
            try:
                metrics = scrape(exporter, port)
            finally:
                exporter.terminate()
        expected = {
            "redis_up": 1,
            'redis_exporter_last_scrape_error{err=""}': 0,
            'redis_db_keys{db="db15"}': 3,
            'redis_db_keys_expiring{db="db15"}': 1,
        }
        self.assertEqual({series: metrics.get(series) for series in expected}, expected)
        self.assertGreater(metrics["redis_memory_used_bytes"], 0)


unittest.main()
