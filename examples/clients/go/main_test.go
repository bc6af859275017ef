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
	value    []byte
	between  []string // what another client writes after each read
}

func (n *node) Get(context.Context, *kvpb.GetRequest) (*kvpb.GetResponse, error) {
	if n.written == 0 {
		return nil, refusal("NOT_FOUND")
	}
	response := &kvpb.GetResponse{Value: n.value, Version: n.written}
	if len(n.between) > 0 {
		n.value, n.between = []byte(n.between[0]), n.between[1:]
		n.written++
	}
	return response, nil
}

func (n *node) Put(_ context.Context, request *kvpb.PutRequest) (*kvpb.WriteResponse, error) {
	failure := ""
	if len(n.failures) > 0 {
		failure, n.failures = n.failures[0], n.failures[1:]
	}
	if request.IfVersion != nil && *request.IfVersion != n.written {
		failure = "VERSION_MISMATCH"
	}
	switch failure {
	case "":
		n.value = request.Value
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

func TestAdd(t *testing.T) {
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	fake := &node{}
	kv := serve(t, fake)
	if sum, err := add(ctx, kv, []byte("k"), 1); sum != 1 || err != nil {
		t.Errorf("the first step: %d, %v", sum, err)
	}
	fake.between = []string{"10", "20"}
	if sum, err := add(ctx, kv, []byte("k"), 1); sum != 21 || err != nil {
		t.Errorf("a step beside those of another client: %d, %v", sum, err)
	}
	fake.failures = []string{"broken"}
	if _, err := add(ctx, kv, []byte("k"), 1); !errors.Is(err, errOutcomeUnknown) {
		t.Errorf("a step that may have been counted: %v", err)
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
