"""A gRPC client that writes and reads a key, retries writes only when that is safe, and increments a counter atomically.

    pip install grpcio grpcio-tools grpcio-status
    python -m grpc_tools.protoc -I proto --python_out=. --grpc_python_out=. kvcluster/v1/kv.proto kvcluster/v1/ring.proto
    python kv.py localhost:50051
"""

import sys
import time

import grpc
from google.rpc import error_details_pb2
from grpc_status import rpc_status
from kvcluster.v1 import kv_pb2, kv_pb2_grpc


class OutcomeUnknown(Exception):
    """The write may have been applied, or may still be applied later."""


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


def add(kv, key, amount, patience=10.0):
    """Increments a counter that other clients may also update, and returns the new value.

    The write is conditional on the version that was read (compare-and-set). Starts over if the key has changed.
    """
    end = time.monotonic() + patience
    while True:
        left = max(0.001, end - time.monotonic())
        try:
            found = kv.Get(kv_pb2.GetRequest(key=key, consistency=kv_pb2.STRONG), timeout=left)
            version, total = found.version, int(found.value) + amount
        except grpc.RpcError as error:
            info = error_info(error)
            if info is None or info.reason != "NOT_FOUND":
                raise
            version, total = 0, amount  # version 0 requires the key to be absent
        write = kv_pb2.PutRequest(key=key, value=str(total).encode(), consistency=kv_pb2.STRONG, if_version=version)
        try:
            kv.Put(write, timeout=left)
            return total
        except grpc.RpcError as error:
            info = error_info(error)
            if info is None or info.metadata["mayHaveBeenApplied"] != "false":
                raise OutcomeUnknown(error.details()) from error
            if info.reason != "VERSION_MISMATCH" or time.monotonic() >= end:
                raise


def main(server):
    with grpc.insecure_channel(server) as channel:
        kv = kv_pb2_grpc.KvServiceStub(channel)
        version = put(kv, b"greeting", "héllo from Python".encode())
        print("version", version)
        print(kv.Get(kv_pb2.GetRequest(key=b"greeting"), timeout=5).value.decode())
        print("visits", add(kv, b"visits", 1))


if __name__ == "__main__":
    main(sys.argv[1] if len(sys.argv) > 1 else "localhost:50051")
