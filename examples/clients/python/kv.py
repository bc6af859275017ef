"""A gRPC client that retries writes only when that is safe, runs transactions, and reads and watches a prefix.

    pip install grpcio grpcio-tools grpcio-status
    python -m grpc_tools.protoc -I proto --python_out=. --grpc_python_out=. kvcluster/v1/kv.proto kvcluster/v1/ring.proto
    python kv.py localhost:50051
    python kv.py localhost:50051 config/   # prints the changes under this prefix

For a protected cluster, set KV_CREDENTIALS to a credentials directory, such as one from `kv login`.
"""

import contextlib
import os
import pathlib
import random
import sys
import threading
import time
import uuid

import grpc
from google.rpc import error_details_pb2
from grpc_status import rpc_status
from kvcluster.v1 import kv_pb2, kv_pb2_grpc


class OutcomeUnknown(Exception):
    """The write may have been applied, or may still be applied later."""


def connect(server, credentials=None):
    """Returns a channel. With a credentials directory, it uses TLS and the token or client certificate in it."""
    if not credentials:
        return grpc.insecure_channel(server)
    directory = pathlib.Path(credentials)

    def read(name):
        return (directory / name).read_bytes() if (directory / name).exists() else None

    def add_token(_context, callback):  # reads the file for each call, because a token may be renewed
        callback([("authorization", "Bearer " + (directory / "token").read_text().strip())], None)

    # Pod addresses change, so the certificate is verified against a fixed name.
    name = (directory / "server-name").read_text().strip()
    tls = grpc.ssl_channel_credentials(read("ca.crt"), read("tls.key"), read("tls.crt"))
    if (directory / "token").exists():
        tls = grpc.composite_channel_credentials(tls, grpc.metadata_call_credentials(add_token))
    return grpc.secure_channel(server, tls, [("grpc.ssl_target_name_override", name)])


def error_info(error):
    """Returns the node's error details, or None if the error came from a library or a proxy."""
    status = rpc_status.from_call(error)
    for detail in status.details if status else ():
        info = error_details_pb2.ErrorInfo()
        if detail.Unpack(info) and info.domain == "kvcluster.io":
            return info
    return None


def put(kv, key, value, only_writer=False, patience=10.0):
    """Returns the version of the write.

    Retries a write that was definitely not applied. A write with an unknown outcome is retried only if this client is the
    key's only writer, because the retry could overwrite another client's write.
    """
    end = time.monotonic() + patience
    pause = 0.05
    while True:
        left = end - time.monotonic()
        try:
            return kv.Put(kv_pb2.PutRequest(key=key, value=value), timeout=max(0.001, min(left, 5))).version
        except grpc.RpcError as error:
            info = error_info(error)
            not_applied = info is not None and info.metadata["mayHaveBeenApplied"] == "false"
            if not_applied and info.metadata["retryable"] != "true":
                raise
            if not not_applied and not only_writer:
                raise OutcomeUnknown(error.details()) from error
            if time.monotonic() + pause >= end:
                raise
        time.sleep(pause)
        pause = min(2 * pause, 1)


def txn(kv, operations, conditions=(), patience=10.0):
    """Runs a transaction at most once, and returns its results. Every attempt has the same idempotency key."""
    request = kv_pb2.TxnRequest(conditions=conditions, operations=operations, idempotency_key=str(uuid.uuid4()))
    end = time.monotonic() + patience
    pause = 0.05
    unknown = False
    while True:
        try:
            return kv.Txn(request, timeout=max(0.001, min(end - time.monotonic(), 5))).results
        except grpc.RpcError as error:
            info = error_info(error)
            if info is not None and "index" in info.metadata:  # a condition or an operation failed
                raise
            not_applied = info is not None and info.metadata["mayHaveBeenApplied"] == "false"
            unknown = unknown or not not_applied  # a later refusal does not undo an earlier attempt
            if (not_applied and info.metadata["retryable"] != "true") or time.monotonic() + pause >= end:
                if unknown:
                    raise OutcomeUnknown(error.details()) from error
                raise
        time.sleep(pause)
        pause = min(2 * pause, 1)


def increment(key, amount):
    return kv_pb2.TxnOperation(key=key, increment=kv_pb2.TxnIncrement(by=amount))


def read_prefix(kv, prefix):
    """Yields the keys with a prefix in byte order, each with its value, version and expiry. This is not a snapshot."""
    after = b""
    while True:
        page = kv.FindKeys(kv_pb2.FindKeysRequest(prefix=prefix, after=after, values=True), timeout=10)
        if not page.includes_values:
            raise NotImplementedError("the node's release cannot read values by prefix; upgrade it")
        yield from page.items
        if not page.next:  # an empty page is not necessarily the last
            return
        after = page.next


def watch(kv, prefix, silence=25.0):
    """Yields the current values under a prefix and then their changes, as WatchEvents. Events may repeat.

    Reconnects with the latest token. If the token is too old, the node sends `reset` and all values again: at the next
    `synced`, discard the keys that were not sent since. Nodes send `progress` every 10 s, so silence means a dead connection.
    """
    token, pause = "", 0.05
    while True:
        established = False
        stream = kv.Watch(kv_pb2.WatchRequest(prefix=prefix, list=True, resume=token))
        try:
            while response := receive(stream, silence):
                established = True
                for event in response.events:
                    kind = event.WhichOneof("event")
                    if kind in ("reset", "synced", "progress"):
                        token = getattr(event, kind).token
                    if kind == "synced":
                        pause = 0.05
                    if kind is not None:  # ignore event types of later releases
                        yield event
        except grpc.RpcError as error:
            info = error_info(error)
            retryable = info.metadata["retryable"] == "true" if info else error.code() != grpc.StatusCode.UNIMPLEMENTED
            # A watch ends when its credential expires. The next call sends the renewed one, or fails at once.
            expired = established and error.code() == grpc.StatusCode.UNAUTHENTICATED
            if not retryable and not expired:
                raise
        finally:
            stream.cancel()
        time.sleep(random.uniform(pause / 2, pause))
        pause = min(2 * pause, 2)


def receive(stream, timeout):
    """Returns the next message, or None at the end of the stream. Cancels the stream after the timeout."""
    timer = threading.Timer(timeout, stream.cancel)
    timer.daemon = True
    timer.start()
    try:
        return next(stream, None)
    finally:
        timer.cancel()


def describe(event):
    kind = event.WhichOneof("event")
    if kind == "put":
        return f"put {event.put.key!r} {event.put.value.value!r}"
    return f"delete {event.delete.key!r}" if kind == "delete" else kind


def follow(server, prefix):
    with connect(server, os.environ.get("KV_CREDENTIALS")) as channel, contextlib.suppress(KeyboardInterrupt):
        for event in watch(kv_pb2_grpc.KvServiceStub(channel), prefix):
            if not event.HasField("progress"):
                print(describe(event), flush=True)


def main(server):
    with connect(server, os.environ.get("KV_CREDENTIALS")) as channel:
        kv = kv_pb2_grpc.KvServiceStub(channel)
        version = put(kv, b"greeting", "héllo from Python".encode())
        print("version", version)
        print(kv.Get(kv_pb2.GetRequest(key=b"greeting"), timeout=5).value.decode())
        print("visits", int(txn(kv, [increment(b"visits", 1)])[0].value))
        moved = txn(kv, [increment(b"account/a", -5), increment(b"account/b", 5)])
        print("balances", [int(result.value) for result in moved])

        put(kv, b"config/python", b"old", only_writer=True)
        for item in read_prefix(kv, b"config/"):
            print("read", item.key, item.value.value)
        with contextlib.closing(watch(kv, b"config/")) as events:
            for event in events:
                print(describe(event))
                if event.HasField("synced"):
                    put(kv, b"config/python", b"new", only_writer=True)
                elif event.put.key == b"config/python" and event.put.value.value == b"new":
                    break


if __name__ == "__main__":
    if len(sys.argv) > 2:
        follow(sys.argv[1], sys.argv[2].encode())
    else:
        main(sys.argv[1] if len(sys.argv) > 1 else "localhost:50051")
