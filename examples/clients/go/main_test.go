package main

import (
	"context"
	"errors"
	"net"
	"testing"
	"time"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"

	"example.com/kv/kvpb"
)

// node refuses, or its connection breaks after it has written.
type node struct {
	kvpb.UnimplementedKvServiceServer
	failures []string
	written  uint64
	receipts map[string]bool
}

func (n *node) Txn(ctx context.Context, request *kvpb.TxnRequest) (*kvpb.TxnResponse, error) {
	before := n.written
	_, err := n.Put(ctx, nil)
	if n.written > before {
		n.receipts[request.IdempotencyKey] = true
	}
	return &kvpb.TxnResponse{}, err
}

func (n *node) Put(context.Context, *kvpb.PutRequest) (*kvpb.WriteResponse, error) {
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
	retryable := "false"
	if failure == "OVERLOADED" {
		retryable = "true"
	}
	refused, err := status.New(codes.Unavailable, failure).WithDetails(&errdetails.ErrorInfo{
		Reason: failure, Domain: "kvcluster.io",
		Metadata: map[string]string{"mayHaveBeenApplied": "false", "retryable": retryable},
	})
	if err != nil {
		return err
	}
	return refused.Err()
}

func serve(t *testing.T, fake kvpb.KvServiceServer) kvpb.KvServiceClient {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := grpc.NewServer()
	kvpb.RegisterKvServiceServer(server, fake)
	go func() { _ = server.Serve(listener) }()
	t.Cleanup(server.Stop)
	connection, err := grpc.NewClient(listener.Addr().String(), grpc.WithTransportCredentials(insecure.NewCredentials()))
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
	if _, err := txn(ctx, kv, increment("k", 1)); len(fake.receipts) != 1 || err != nil {
		t.Errorf("a repeated transaction: %v, %v", fake.receipts, err)
	}
	fake.failures = []string{"broken", "NOT_BUILT"}
	if _, err := txn(ctx, kv, increment("k", 1)); len(fake.receipts) != 2 || !errors.Is(err, errOutcomeUnknown) {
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
	} {
		t.Run(test.name, func(t *testing.T) {
			fake := &node{failures: test.failures}
			kv := serve(t, fake)
			ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
			defer cancel()
			version, err := put(ctx, kv, []byte("k"), []byte("v"), test.onlyWriter)
			if version != test.version || fake.written != test.written || errors.Is(err, errOutcomeUnknown) != test.unknown {
				t.Errorf("version %d, written %d, error %v", version, fake.written, err)
			}
			if (version == 0) != (err != nil) {
				t.Errorf("version %d with error %v", version, err)
			}
		})
	}
}
