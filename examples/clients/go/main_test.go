package main

import (
	"context"
	"errors"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/prototext"
	"google.golang.org/protobuf/proto"

	"example.com/kv/kvpb"
)

// node refuses, or its connection breaks after it has written.
type node struct {
	kvpb.UnimplementedKvServiceServer
	failures []string
	written  uint64
	receipts map[string]bool
	last     proto.Message // the latest request
	tokens   []string      // the authorization headers of Put calls
}

func (n *node) Txn(_ context.Context, request *kvpb.TxnRequest) (*kvpb.TxnResponse, error) {
	n.last = request
	before, replayed := n.written, n.receipts[request.IdempotencyKey]
	_, err := n.write()
	if n.written > before {
		n.receipts[request.IdempotencyKey] = true
	}
	return &kvpb.TxnResponse{Version: uint64(len(n.receipts)), Replayed: replayed}, err
}

func (n *node) Put(ctx context.Context, request *kvpb.PutRequest) (*kvpb.WriteResponse, error) {
	n.last = request
	n.tokens = append(n.tokens, metadata.ValueFromIncomingContext(ctx, "authorization")...)
	return n.write()
}

func (n *node) write() (*kvpb.WriteResponse, error) {
	failure := ""
	if len(n.failures) > 0 {
		failure, n.failures = n.failures[0], n.failures[1:]
	}
	switch failure {
	case "":
		n.written++
		return &kvpb.WriteResponse{Version: n.written}, nil
	case "broken":
		n.written++
		return nil, status.Error(codes.Unavailable, "connection reset by peer")
	}
	return nil, refusal(failure)
}

func refusal(failure string) error {
	details := map[string]string{"mayHaveBeenApplied": "false", "retryable": "false"}
	switch failure {
	case "OVERLOADED":
		details["retryable"] = "true"
	case "CONDITION_FAILED", "NOT_AN_INTEGER":
		details["index"], details["version"] = "1", "7"
	}
	refused, err := status.New(codes.Unavailable, failure).WithDetails(&errdetails.ErrorInfo{
		Reason: failure, Domain: "kvcluster.io", Metadata: details,
	})
	if err != nil {
		return err
	}
	return refused.Err()
}

func serve(t *testing.T, fake kvpb.KvServiceServer) kvpb.KvServiceClient {
	return serveWithToken(t, fake, "")
}

func serveWithToken(t *testing.T, fake kvpb.KvServiceServer, token string) kvpb.KvServiceClient {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := grpc.NewServer()
	kvpb.RegisterKvServiceServer(server, fake)
	go func() { _ = server.Serve(listener) }()
	t.Cleanup(server.Stop)
	connection, err := connect(listener.Addr().String(), "", token)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = connection.Close() })
	return kvpb.NewKvServiceClient(connection)
}

func TestTxn(t *testing.T) {
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	fake := &node{failures: []string{"broken", "OVERLOADED"}, receipts: map[string]bool{}}
	kv := serve(t, fake)
	if _, err := txn(ctx, kv, "", nil, increment("k", 1)); len(fake.receipts) != 1 || err != nil {
		t.Errorf("a repeated transaction: %v, %v", fake.receipts, err)
	}
	fake.failures = []string{"broken", "NOT_BUILT"}
	if _, err := txn(ctx, kv, "", nil, increment("k", 1)); len(fake.receipts) != 2 || !errors.Is(err, errOutcomeUnknown) {
		t.Errorf("a refusal after an unknown outcome: %v, %v", fake.receipts, err)
	}
}

func TestPut(t *testing.T) {
	for _, test := range []struct {
		name       string
		failures   []string
		onlyWriter bool
		version    uint64
		written    uint64
		unknown    bool
	}{
		{"what was not applied is repeated", []string{"OVERLOADED", "OVERLOADED"}, false, 1, 1, false},
		{"what is wrong is not repeated", []string{"NOT_BUILT"}, false, 0, 0, false},
		{"a broken connection proves nothing", []string{"broken"}, false, 0, 1, true},
		{"the only writer may write again", []string{"broken"}, true, 2, 2, false},
		{"a later refusal leaves the outcome unknown", []string{"broken", "NOT_BUILT"}, true, 0, 1, true},
	} {
		t.Run(test.name, func(t *testing.T) {
			fake := &node{failures: test.failures}
			kv := serve(t, fake)
			ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
			defer cancel()
			version, err := put(ctx, kv, "k", []byte("v"), putOptions{onlyWriter: test.onlyWriter})
			if version != test.version || fake.written != test.written || errors.Is(err, errOutcomeUnknown) != test.unknown {
				t.Errorf("version %d, written %d, error %v", version, fake.written, err)
			}
			if (version == 0) != (err != nil) {
				t.Errorf("version %d with error %v", version, err)
			}
		})
	}
}

// expectRequest compares the latest request with one in the protobuf text format.
func (n *node) expectRequest(t *testing.T, text string) {
	t.Helper()
	expected := n.last.ProtoReflect().New().Interface()
	if err := prototext.Unmarshal([]byte(text), expected); err != nil || !proto.Equal(n.last, expected) {
		t.Errorf("request %v, expected %s, error %v", n.last, text, err)
	}
}

func TestPutSendsItsOptions(t *testing.T) {
	const keyed = `idempotency_key: "id" operations {key: "k" put {value: "v" ttl_millis: 500}}`
	for _, test := range []struct {
		options putOptions
		request string
	}{
		{putOptions{}, `key: "k" value: "v" ttl_millis: 500`},
		{putOptions{idempotencyKey: "id"}, keyed},
		{putOptions{idempotencyKey: "id", ifVersion: new(uint64(7))}, keyed + `conditions {key: "k" version: 7}`},
		{putOptions{idempotencyKey: "id", ifVersion: new(uint64(0))}, keyed + `conditions {key: "k" version: 0}`},
		{putOptions{idempotencyKey: "id", ifExists: new(true)}, keyed + `conditions {key: "k" exists: true}`},
		{putOptions{idempotencyKey: "id", ifExists: new(false)}, keyed + `conditions {key: "k" exists: false}`},
	} {
		fake := &node{receipts: map[string]bool{}}
		test.options.ttlMillis = 500
		if version, err := put(t.Context(), serve(t, fake), "k", []byte("v"), test.options); version != 1 || err != nil {
			t.Fatalf("version %d, error %v", version, err)
		}
		fake.expectRequest(t, test.request)
	}
}

func TestAFailedConditionSettlesAnUnknownOutcome(t *testing.T) {
	kv := serve(t, &node{failures: []string{"broken", "CONDITION_FAILED"}, receipts: map[string]bool{}})
	_, err := put(t.Context(), kv, "k", nil, putOptions{ifVersion: new(uint64(6)), ifExists: new(true)})
	if err != (conditionError{index: 1, version: 7}) {
		t.Errorf("error %v", err)
	}
}

func TestTransferChargesOnce(t *testing.T) {
	fake := &node{failures: []string{"", "", "CONDITION_FAILED", "NOT_AN_INTEGER"}, receipts: map[string]bool{}}
	kv := serve(t, fake)
	for _, step := range []string{"applied", "replayed", "stopped by the marker", "failed"} {
		charged, err := transfer(t.Context(), kv, "41", "a", "b", 5)
		if charged != (step == "applied") || (err != nil) != (step == "failed") {
			t.Errorf("%s: charged %t, error %v", step, charged, err)
		}
		fake.expectRequest(t, `idempotency_key: "41" conditions {key: "payments/41" exists: false}
			operations [{key: "a" increment {by: -5}}, {key: "b" increment {by: 5}}, {key: "payments/41" put {value: "5"}}]`)
	}
}

func TestAPlaintextTokenIsSent(t *testing.T) {
	fake := &node{}
	_, err := put(t.Context(), serveWithToken(t, fake, "secret"), "k", nil, putOptions{})
	if err != nil || !slices.Equal(fake.tokens, []string{"Bearer secret"}) {
		t.Errorf("tokens %v, error %v", fake.tokens, err)
	}
}

func TestTwoIdentitiesAreRejected(t *testing.T) {
	if _, err := connect("", t.TempDir(), "secret"); err == nil || !strings.Contains(err.Error(), "both set") {
		t.Errorf("error %v", err)
	}
}

func TestServerAddress(t *testing.T) {
	t.Setenv("KV_SERVER", "variable:1")
	found := []string{serverAddress([]string{"argument:1"}), serverAddress(nil)}
	t.Setenv("KV_SERVER", "")
	if found = append(found, serverAddress(nil)); !slices.Equal(found, []string{"argument:1", "variable:1", "localhost:50051"}) {
		t.Errorf("addresses %v", found)
	}
}
