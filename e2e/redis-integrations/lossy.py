"""A proxy that closes the connection instead of passing the reply 1000000, like a node that crashes after a write.

Usage: lossy.py HOST PORT COMMAND...
Runs the command with the proxy's address in REDIS_LOSSY_URL, and exits with its status.
"""
import asyncio
import contextlib
import os
import sys

LOST_REPLY = b":1000000\r\n"


async def copy(source: asyncio.StreamReader, target: asyncio.StreamWriter) -> None:
    with contextlib.closing(target), contextlib.suppress(ConnectionError):
        while (data := await source.read(65536)) and LOST_REPLY not in data:
            target.write(data)


async def main(host: str, port: str, *command: str) -> int:
    async def serve(from_client: asyncio.StreamReader, to_client: asyncio.StreamWriter) -> None:
        from_node, to_node = await asyncio.open_connection(host, int(port))
        with contextlib.suppress(asyncio.CancelledError):
            await asyncio.gather(copy(from_client, to_node), copy(from_node, to_client))

    proxy = await asyncio.start_server(serve, "127.0.0.1", 0)
    os.environ["REDIS_LOSSY_URL"] = f"redis://127.0.0.1:{proxy.sockets[0].getsockname()[1]}"
    return await (await asyncio.create_subprocess_exec(*command)).wait()


sys.exit(asyncio.run(main(*sys.argv[1:])))
