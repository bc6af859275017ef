"""A gRPC client that retries writes only when that is safe, runs transactions, and reads and watches a prefix.

    python kv.py                           # uses KV_SERVER, or localhost:50051
    python kv.py localhost:50051
    python kv.py localhost:50051 config/   # prints the changes under this prefix

It needs Python 3.15 and the generated package kvcluster.v1; see "Other languages" in docs/reference/grpc.md.
For a protected cluster, set KV_CREDENTIALS to a credentials directory, such as one from `kv login`.
For a standalone node with a token, set KV_PLAINTEXT_TOKEN instead.
"""

import contextlib
import copy
import os
import pathlib
import random
import sys
import threading
import time
import uuid
from collections.abc import Callable, Sequence
from typing import Any

import grpc
from google.rpc import error_details_pb2
from grpc_status import rpc_status
from kvcluster.v1 import kv_pb2, kv_pb2_grpc


class OutcomeUnknown(Exception):
    """The write may have been applied, or may still be applied later."""


class ConditionFailed(Exception):
    """Nothing was applied, because the condition at `index` is not met. Its key has `version`, or 0 without a value."""

    def __init__(self, index: int, version: int) -> None:
        super().__init__(f"condition {index} is not met; its key has version {version}")
        self.index = index
        self.version = version


class PlaintextToken(grpc.UnaryUnaryClientInterceptor, grpc.UnaryStreamClientInterceptor):
    """Adds a token to each call. gRPC's own call credentials need TLS."""

    def __init__(self, token: str) -> None:
        self.header = ("authorization", "Bearer " + token)

    def intercept_unary_unary(self, continuation: Callable[..., Any], details: Any, request: Any) -> Any:
        return continuation(copy.replace(details, metadata=[*(details.metadata or ()), self.header]), request)

    intercept_unary_stream = intercept_unary_unary


def connect(server: str, credentials: str | None = None, plaintext_token: str | None = None) -> grpc.Channel:
    """Returns a channel. With a credentials directory, it uses TLS and the token or client certificate in it."""
    if credentials and plaintext_token:
        raise ValueError("KV_CREDENTIALS and KV_PLAINTEXT_TOKEN are both set, but a client has one identity; unset one of them")
    if not credentials:
        channel = grpc.insecure_channel(server)
        return grpc.intercept_channel(channel, PlaintextToken(plaintext_token)) if plaintext_token else channel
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


def retry[T](write: Callable[..., T], request: object, repeatable: bool, patience: float) -> T:
    """Retries a write that was definitely not applied. After an unknown outcome, it retries only a repeatable write.

    Raises ConditionFailed, OutcomeUnknown, or an RpcError if no attempt of this call was applied.
    """
    end = time.monotonic() + patience
    pause = 0.05
    unknown = False
    while True:
        try:
            return write(request, timeout=max(0.001, min(end - time.monotonic(), 5)))
        except grpc.RpcError as error:
            info = error_info(error)
            details = info.metadata if info else {}
            if info and info.reason == "CONDITION_FAILED":
                raise ConditionFailed(int(details["index"]), int(details.get("version", 0))) from error
            if "index" in details:  # an operation of a transaction failed
                raise
            not_applied = details.get("mayHaveBeenApplied") == "false"
            unknown = unknown or not not_applied  # a later refusal does not undo an earlier attempt
            again = details.get("retryable") == "true" if not_applied else repeatable
            if not again or time.monotonic() + pause >= end:
                if unknown:
                    raise OutcomeUnknown(error.details()) from error
                raise
        time.sleep(pause)
        pause = min(2 * pause, 1)


def put(
    kv: kv_pb2_grpc.KvServiceStub,
    key: bytes,
    value: bytes,
    *,
    ttl_millis: int = 0,
    if_version: int | None = None,
    if_exists: bool | None = None,
    idempotency_key: str | None = None,
    only_writer: bool = False,
    patience: float = 10.0,
) -> int:
    """Returns the version of the write. `if_exists=False` requires that the key has no value.

    With a condition or an idempotency key, the write runs as a transaction, which is safe to retry. Otherwise an unknown
    outcome is retried only for the key's only writer, because the retry could overwrite another client's write.
    """
    conditions = []
    if if_version is not None:
        conditions.append(kv_pb2.TxnCondition(key=key, version=if_version))
    if if_exists is not None:
        conditions.append(kv_pb2.TxnCondition(key=key, exists=if_exists))
    if conditions or idempotency_key:
        write = kv_pb2.TxnOperation(key=key, put=kv_pb2.TxnPut(value=value, ttl_millis=ttl_millis))
        return txn(kv, [write], conditions, idempotency_key=idempotency_key, patience=patience).version
    return retry(kv.Put, kv_pb2.PutRequest(key=key, value=value, ttl_millis=ttl_millis), only_writer, patience).version


def txn(
    kv: kv_pb2_grpc.KvServiceStub,
    operations: Sequence[kv_pb2.TxnOperation],
    conditions: Sequence[kv_pb2.TxnCondition] = (),
    *,
    idempotency_key: str | None = None,
    patience: float = 10.0,
) -> kv_pb2.TxnResponse:
    """Runs a transaction at most once. Every attempt has the same idempotency key, which is random by default.

    A later call with the same key replays the outcome, but only for the idempotency period: 10 minutes by default.
    """
    request = kv_pb2.TxnRequest(conditions=conditions, operations=operations, idempotency_key=idempotency_key or str(uuid.uuid4()))
    return retry(kv.Txn, request, True, patience)


def increment(key: bytes, amount: int) -> kv_pb2.TxnOperation:
    return kv_pb2.TxnOperation(key=key, increment=kv_pb2.TxnIncrement(by=amount))


def transfer(kv: kv_pb2_grpc.KvServiceStub, payment_id: str, source: bytes, target: bytes, amount: int) -> bool:
    """Moves an amount once per payment ID. Returns False if an earlier attempt has already moved it.

    The cluster forgets an idempotency key, so the transaction also writes a marker without a TTL, and requires its absence.
    """
    marker = f"payments/{payment_id}".encode()
    unpaid = kv_pb2.TxnCondition(key=marker, exists=False)
    mark_paid = kv_pb2.TxnOperation(key=marker, put=kv_pb2.TxnPut(value=str(amount).encode()))
    operations = [increment(source, -amount), increment(target, amount), mark_paid]
    try:
        return not txn(kv, operations, [unpaid], idempotency_key=payment_id).replayed
    except ConditionFailed:
        return False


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


def follow(kv: kv_pb2_grpc.KvServiceStub, prefix: bytes) -> None:
    with contextlib.suppress(KeyboardInterrupt):
        for event in watch(kv, prefix):
            if not event.HasField("progress"):
                print(describe(event), flush=True)


def show_writes(kv: kv_pb2_grpc.KvServiceStub) -> None:
    print("version", put(kv, b"greeting", "héllo from Python".encode()))
    print(kv.Get(kv_pb2.GetRequest(key=b"greeting"), timeout=5).value.decode())

    version = put(kv, b"session/python", b"new", ttl_millis=60_000, idempotency_key=str(uuid.uuid4()))
    put(kv, b"session/python", b"active", ttl_millis=60_000, if_version=version)
    try:
        put(kv, b"session/python", b"new", ttl_millis=60_000, if_exists=False)
    except ConditionFailed as failed:
        print("the session exists, with version", failed.version)

    print("visits", int(txn(kv, [increment(b"visits", 1)]).results[0].value))
    for _ in range(2):
        charged = transfer(kv, "python-1", b"account/a", b"account/b", 5)
        print("payment python-1:", "charged" if charged else "already paid")


def show_prefix(kv: kv_pb2_grpc.KvServiceStub) -> None:
    """Reads a prefix, and then watches it until it sees its own change."""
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


def server_address(arguments: Sequence[str]) -> str:
    return arguments[0] if arguments else os.environ.get("KV_SERVER") or "localhost:50051"


def main(arguments: Sequence[str]) -> None:
    try:
        channel = connect(server_address(arguments), os.environ.get("KV_CREDENTIALS"), os.environ.get("KV_PLAINTEXT_TOKEN"))
    except ValueError as error:
        sys.exit(str(error))
    with channel:
        kv = kv_pb2_grpc.KvServiceStub(channel)
        if len(arguments) > 1:
            follow(kv, arguments[1].encode())
        else:
            show_writes(kv)
            show_prefix(kv)


if __name__ == "__main__":
    main(sys.argv[1:])
