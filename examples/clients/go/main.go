// A gRPC client that retries writes only when that is safe, runs transactions, and reads and watches a prefix.
//
//	make -C ../../.. examples-check   # generates the package kvpb from kv.proto
//	go run . localhost:50051
//	go run . localhost:50051 config/  # prints the changes under this prefix
//
// For a protected cluster, set KV_CREDENTIALS to a credentials directory, such as one from kv login.
package main

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log"
	"os"
	"time"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc/status"

	"example.com/kv/kvpb"
)

// errOutcomeUnknown means that the write may have been applied, or may still be applied later.
var errOutcomeUnknown = errors.New("the write may have been applied")

// errorInfo returns the node's error details, or nil if the error came from a library or a proxy.
func errorInfo(err error) *errdetails.ErrorInfo {
	for _, detail := range status.Convert(err).Details() {
		if info, ok := detail.(*errdetails.ErrorInfo); ok && info.Domain == "kvcluster.io" {
			return info
		}
	}
	return nil
}

// put returns the version of the write. It retries a write that was definitely not applied. A write with an unknown
// outcome is retried only if this client is the key's only writer, because the retry could overwrite another client's write.
func put(ctx context.Context, kv kvpb.KvServiceClient, key, value []byte, onlyWriter bool) (uint64, error) {
	for pause := 50 * time.Millisecond; ; pause = min(2*pause, time.Second) {
		try, cancel := context.WithTimeout(ctx, 5*time.Second)
		written, err := kv.Put(try, &kvpb.PutRequest{Key: key, Value: value})
		cancel()
		if err == nil {
			return written.Version, nil
		}
		info := errorInfo(err)
		notApplied := info != nil && info.Metadata["mayHaveBeenApplied"] == "false"
		if notApplied && info.Metadata["retryable"] != "true" {
			return 0, err
		}
		if !notApplied && !onlyWriter {
			return 0, fmt.Errorf("%w: %w", errOutcomeUnknown, err)
		}
		select {
		case <-ctx.Done():
			return 0, err
		case <-time.After(pause):
		}
	}
}

// txn runs a transaction at most once, and returns its results. Every attempt has the same idempotency key.
func txn(ctx context.Context, kv kvpb.KvServiceClient, operations ...*kvpb.TxnOperation) ([]*kvpb.TxnResult, error) {
	request := &kvpb.TxnRequest{Operations: operations, IdempotencyKey: rand.Text()}
	unknown := false
	for pause := 50 * time.Millisecond; ; pause = min(2*pause, time.Second) {
		try, cancel := context.WithTimeout(ctx, 5*time.Second)
		response, err := kv.Txn(try, request)
		cancel()
		details := errorInfo(err).GetMetadata()
		if err == nil || details["index"] != "" { // an index means that a condition or an operation failed
			return response.GetResults(), err
		}
		notApplied := details["mayHaveBeenApplied"] == "false"
		if unknown = unknown || !notApplied; unknown { // a later refusal does not undo an earlier attempt
			err = fmt.Errorf("%w: %w", errOutcomeUnknown, err)
		}
		if notApplied && details["retryable"] != "true" {
			return nil, err
		}
		select {
		case <-ctx.Done():
			return nil, err
		case <-time.After(pause):
		}
	}
}

func increment(key string, amount int64) *kvpb.TxnOperation {
	return &kvpb.TxnOperation{Key: []byte(key), Operation: &kvpb.TxnOperation_Increment{Increment: &kvpb.TxnIncrement{By: &amount}}}
}

func main() {
	server := "localhost:50051"
	if len(os.Args) > 1 {
		server = os.Args[1]
	}
	connection, err := connect(server, os.Getenv("KV_CREDENTIALS"))
	if err != nil {
		log.Fatal(err)
	}
	defer connection.Close()
	kv := kvpb.NewKvServiceClient(connection)
	if len(os.Args) > 2 {
		for event, err := range watch(context.Background(), kv, []byte(os.Args[2]), silenceLimit) {
			if err != nil {
				log.Fatal(err)
			}
			if event.GetProgress() == nil {
				fmt.Println(describe(event))
			}
		}
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	version, err := put(ctx, kv, []byte("greeting"), []byte("héllo from Go"), false)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("version", version)
	read, err := kv.Get(ctx, &kvpb.GetRequest{Key: []byte("greeting")})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(string(read.Value))
	visits, err := txn(ctx, kv, increment("visits", 1))
	if err != nil {
		log.Fatal(err)
	}
	fmt.Printf("visits %s\n", visits[0].Value)
	moved, err := txn(ctx, kv, increment("account/a", -5), increment("account/b", 5))
	if err != nil {
		log.Fatal(err)
	}
	fmt.Printf("balances %s %s\n", moved[0].Value, moved[1].Value)
	if err := showPrefix(ctx, kv); err != nil {
		log.Fatal(err)
	}
}

// showPrefix reads a prefix, and then watches it until it sees its own change.
func showPrefix(ctx context.Context, kv kvpb.KvServiceClient) error {
	prefix, key := []byte("config/"), "config/go"
	if _, err := put(ctx, kv, []byte(key), []byte("old"), true); err != nil {
		return err
	}
	for item, err := range readPrefix(ctx, kv, prefix) {
		if err != nil {
			return err
		}
		fmt.Printf("read %q %q\n", item.Key, item.Value.Value)
	}
	for event, err := range watch(ctx, kv, prefix, silenceLimit) {
		if err != nil {
			return err
		}
		fmt.Println(describe(event))
		if event.GetSynced() != nil {
			if _, err := put(ctx, kv, []byte(key), []byte("new"), true); err != nil {
				return err
			}
		} else if item := event.GetPut(); string(item.GetKey()) == key && string(item.Value.Value) == "new" {
			break
		}
	}
	return nil
}

func describe(event *kvpb.WatchEvent) string {
	switch e := event.Event.(type) {
	case *kvpb.WatchEvent_Put:
		return fmt.Sprintf("put %q %q", e.Put.Key, e.Put.Value.GetValue())
	case *kvpb.WatchEvent_Delete:
		return fmt.Sprintf("delete %q", e.Delete.Key)
	case *kvpb.WatchEvent_Reset_:
		return "reset"
	case *kvpb.WatchEvent_Synced:
		return "synced"
	}
	return "progress"
}
