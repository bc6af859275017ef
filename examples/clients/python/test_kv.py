"""Tests the example against a fake node that refuses requests, breaks connections and returns scripted responses."""

import concurrent.futures
import os
import threading
import unittest
from unittest import mock

import grpc
import kv
from google.protobuf import any_pb2
from google.rpc import code_pb2, error_details_pb2, status_pb2
from grpc_status import rpc_status
from kvcluster.v1 import kv_pb2, kv_pb2_grpc


class Node(kv_pb2_grpc.KvServiceServicer):
    def __init__(self):
        self.failures = []
        self.written = 0
        self.receipts = set()
        self.pages = {}  # by `after`
        self.streams = []  # the events of each Watch call, and then its failure
        self.resumed = []
        self.requests = []  # of Put and Txn
        self.tokens = []  # the authorization header of each Put and Watch call

    def FindKeys(self, request, context):
        return self.pages[request.after]

    def Watch(self, request, context):
        self.resumed.append(request.resume)
        self.tokens.append(dict(context.invocation_metadata()).get("authorization"))
        events, failure = self.streams.pop(0)
        if events is not None:
            yield kv_pb2.WatchResponse(events=events)
        if failure == "silent":
            cancelled = threading.Event()
            if context.add_callback(cancelled.set):
                cancelled.wait()
        elif failure == "broken":
            context.abort(grpc.StatusCode.UNAVAILABLE, "Connection reset by peer")
        else:
            self.refuse(failure, context)

    def Txn(self, request, context):
        self.requests.append(request)
        failure = self.failures.pop(0) if self.failures else None
        if failure not in (None, "broken"):
            self.refuse(failure, context)
        replayed = request.idempotency_key in self.receipts
        self.receipts.add(request.idempotency_key)
        if failure:
            context.abort(grpc.StatusCode.UNAVAILABLE, "Connection reset by peer")
        return kv_pb2.TxnResponse(version=len(self.receipts), replayed=replayed)

    def Put(self, request, context):
        self.requests.append(request)
        self.tokens.append(dict(context.invocation_metadata()).get("authorization"))
        failure = self.failures.pop(0) if self.failures else None
        if failure is None:
            self.written += 1
            return kv_pb2.WriteResponse(version=self.written)
        if failure == "broken":
            self.written += 1
            context.abort(grpc.StatusCode.UNAVAILABLE, "Connection reset by peer")
        self.refuse(failure, context)

    def refuse(self, failure, context):
        info = error_details_pb2.ErrorInfo(reason=failure, domain="kvcluster.io")
        info.metadata["mayHaveBeenApplied"] = "false"
        info.metadata["retryable"] = str(failure == "OVERLOADED").lower()
        if failure in ("CONDITION_FAILED", "NOT_AN_INTEGER"):
            info.metadata.update(index="1", version="7")
        detail = any_pb2.Any()
        detail.Pack(info)
        code = code_pb2.UNAUTHENTICATED if failure == "UNAUTHENTICATED" else code_pb2.UNAVAILABLE
        context.abort_with_status(
            rpc_status.to_status(status_pb2.Status(code=code, message=failure, details=[detail]))
        )


class KvTest(unittest.TestCase):
    def setUp(self):
        self.node = Node()
        self.server = grpc.server(concurrent.futures.ThreadPoolExecutor(2))
        kv_pb2_grpc.add_KvServiceServicer_to_server(self.node, self.server)
        port = self.server.add_insecure_port("127.0.0.1:0")
        self.server.start()
        self.address = f"127.0.0.1:{port}"
        self.channel = kv.connect(self.address)
        self.kv = kv_pb2_grpc.KvServiceStub(self.channel)

    def tearDown(self):
        self.channel.close()
        self.server.stop(None).wait()

    def test_what_was_not_applied_is_repeated(self):
        self.node.failures = ["OVERLOADED", "OVERLOADED"]
        self.assertEqual(kv.put(self.kv, b"k", b"v"), 1)

    def test_what_is_wrong_is_not_repeated(self):
        self.node.failures = ["NOT_BUILT"]
        with self.assertRaises(grpc.RpcError):
            kv.put(self.kv, b"k", b"v")
        self.assertEqual(self.node.written, 0)

    def test_a_broken_connection_proves_nothing(self):
        self.node.failures = ["broken"]
        with self.assertRaises(kv.OutcomeUnknown):
            kv.put(self.kv, b"k", b"v")
        self.assertEqual(self.node.written, 1)

    def test_the_only_writer_may_write_again(self):
        self.node.failures = ["broken"]
        self.assertEqual(kv.put(self.kv, b"k", b"v", only_writer=True), 2)

    def test_a_repeated_transaction_counts_once(self):
        self.node.failures = ["broken", "OVERLOADED"]
        self.assertEqual(kv.txn(self.kv, [kv.increment(b"k", 1)]).version, 1)
        self.assertEqual(kv.txn(self.kv, [kv.increment(b"k", 1)]).version, 2)

    def test_a_later_refusal_leaves_a_transaction_unknown(self):
        self.node.failures = ["broken", "NOT_BUILT"]
        with self.assertRaises(kv.OutcomeUnknown):
            kv.txn(self.kv, [kv.increment(b"k", 1)])

    def test_a_later_refusal_leaves_a_put_unknown(self) -> None:
        self.node.failures = ["broken", "NOT_BUILT"]
        with self.assertRaises(kv.OutcomeUnknown):
            kv.put(self.kv, b"k", b"v", only_writer=True)

    def test_a_plain_put_has_its_ttl(self) -> None:
        kv.put(self.kv, b"k", b"v", ttl_millis=500)
        self.assertEqual(self.node.requests, [kv_pb2.PutRequest(key=b"k", value=b"v", ttl_millis=500)])

    def test_a_keyed_put_is_repeated_as_the_same_transaction(self) -> None:
        self.node.failures = ["broken"]
        self.assertEqual(kv.put(self.kv, b"k", b"v", ttl_millis=500, idempotency_key="id"), 1)
        expected = kv_pb2.TxnRequest(operations=[{"key": b"k", "put": {"value": b"v", "ttl_millis": 500}}], idempotency_key="id")
        self.assertEqual(self.node.requests, [expected, expected])

    def test_a_put_sends_its_condition(self) -> None:
        for test, value in ("version", 7), ("version", 0), ("exists", True), ("exists", False):
            with self.subTest(test=test, value=value):
                kv.put(self.kv, b"k", b"v", **{"if_" + test: value})
                self.assertEqual(self.node.requests[-1].conditions, [kv_pb2.TxnCondition(key=b"k", **{test: value})])

    def test_a_failed_condition_settles_an_unknown_outcome(self) -> None:
        self.node.failures = ["broken", "CONDITION_FAILED"]
        with self.assertRaises(kv.ConditionFailed) as raised:
            kv.put(self.kv, b"k", b"v", if_version=6, if_exists=True)
        self.assertEqual((raised.exception.index, raised.exception.version), (1, 7))

    def test_a_transfer_requires_and_writes_a_permanent_marker(self) -> None:
        self.assertTrue(kv.transfer(self.kv, "41", b"a", b"b", 5))
        expected = kv_pb2.TxnRequest(
            conditions=[{"key": b"payments/41", "exists": False}],
            operations=[kv.increment(b"a", -5), kv.increment(b"b", 5), {"key": b"payments/41", "put": {"value": b"5"}}],
            idempotency_key="41",
        )
        self.assertEqual(self.node.requests, [expected])

    def test_a_repeated_transfer_is_already_paid(self) -> None:
        self.node.failures = [None, None, "CONDITION_FAILED"]  # applied, replayed, and stopped by the marker
        self.assertEqual([kv.transfer(self.kv, "41", b"a", b"b", 5) for _ in range(3)], [True, False, False])

    def test_a_failed_transfer_is_not_already_paid(self) -> None:
        self.node.failures = ["NOT_AN_INTEGER"]
        with self.assertRaises(grpc.RpcError):
            kv.transfer(self.kv, "41", b"a", b"b", 5)

    def test_a_plaintext_token_is_sent_with_calls_and_streams(self) -> None:
        self.node.failures = ["OVERLOADED"]
        self.node.streams = [(None, "INVALID_PARAMETER")]
        with kv.connect(self.address, plaintext_token="secret") as channel:
            stub = kv_pb2_grpc.KvServiceStub(channel)
            kv.put(stub, b"k", b"v")
            with self.assertRaises(grpc.RpcError):
                list(kv.watch(stub, b""))
        self.assertEqual(self.node.tokens, ["Bearer secret"] * 3)

    def test_two_identities_are_rejected(self) -> None:
        with self.assertRaisesRegex(ValueError, "KV_CREDENTIALS and KV_PLAINTEXT_TOKEN"):
            kv.connect(self.address, "directory", "secret")

    def test_the_address_is_the_argument_or_the_variable_or_the_default(self) -> None:
        with mock.patch.dict(os.environ, KV_SERVER="variable:1"):
            self.assertEqual(kv.server_address(["argument:1"]), "argument:1")
            self.assertEqual(kv.server_address([]), "variable:1")
        with mock.patch.dict(os.environ, KV_SERVER=""):
            self.assertEqual(kv.server_address([]), "localhost:50051")

    def test_a_prefix_read_continues_after_an_empty_page(self):
        self.node.pages = {
            b"": kv_pb2.FindKeysResponse(includes_values=True, items=[{"key": b"a"}], next=b"a"),
            b"a": kv_pb2.FindKeysResponse(includes_values=True, next=b"b"),
            b"b": kv_pb2.FindKeysResponse(includes_values=True, items=[{"key": b"c"}]),
        }
        self.assertEqual([item.key for item in kv.read_prefix(self.kv, b"")], [b"a", b"c"])

    def test_a_prefix_read_fails_on_an_earlier_release(self):
        self.node.pages = {b"": kv_pb2.FindKeysResponse(keys=[b"a"])}
        with self.assertRaises(NotImplementedError):
            list(kv.read_prefix(self.kv, b""))

    def test_a_watch_resumes_after_its_credential_expires_unless_the_next_is_rejected(self):
        self.node.streams = [([{"synced": {"token": "1"}}], "UNAUTHENTICATED"), (None, "UNAUTHENTICATED")]
        with self.assertRaises(grpc.RpcError):
            list(kv.watch(self.kv, b""))
        self.assertEqual(self.node.resumed, ["", "1"])

    def test_a_watch_resumes_with_the_latest_token_until_a_permanent_error(self):
        self.node.streams = [
            ([{"reset": {"token": "1"}}, {"put": {"key": b"a"}}], "broken"),
            ([{"synced": {"token": "2"}}, {}], "OVERLOADED"),
            ([{"progress": {"token": "3"}}], "silent"),
            ([{"delete": {"key": b"a"}}], "INVALID_PARAMETER"),
        ]
        kinds = []
        with self.assertRaises(grpc.RpcError):
            for event in kv.watch(self.kv, b"", silence=2):
                kinds.append(event.WhichOneof("event"))
        self.assertEqual(kinds, ["reset", "put", "synced", "progress", "delete"])
        self.assertEqual(self.node.resumed, ["", "1", "2", "3"])


if __name__ == "__main__":
    unittest.main()
