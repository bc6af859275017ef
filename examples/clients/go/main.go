// A gRPC client that retries writes only when that is safe, runs transactions, and reads and watches a prefix.
//
//	make -C ../../.. examples-check   # generates the package kvpb from kv.proto
//	go run .                          # uses KV_SERVER, or localhost:50051
//	go run . localhost:50051
//	go run . localhost:50051 config/  # prints the changes under this prefix
//
// For a protected cluster, set KV_CREDENTIALS to a credentials directory, such as one from kv login.
// For a standalone node with a token, set KV_PLAINTEXT_TOKEN instead.
package main

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log"
	"os"
	"time"

	"example.com/kv/kvpb"
)

func serverAddress(arguments []string) string {
	if len(arguments) > 0 {
		return arguments[0]
	}
	return cmp.Or(os.Getenv("KV_SERVER"), "localhost:50051")
}

func main() {
	connection, err := connect(serverAddress(os.Args[1:]), os.Getenv("KV_CREDENTIALS"), os.Getenv("KV_PLAINTEXT_TOKEN"))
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
	for _, show := range []func(context.Context, kvpb.KvServiceClient) error{showPuts, showTransactions, showPrefix} {
		if err := show(ctx, kv); err != nil {
			log.Fatal(err)
		}
	}
}

func showPuts(ctx context.Context, kv kvpb.KvServiceClient) error {
	version, err := put(ctx, kv, "greeting", []byte("héllo from Go"), putOptions{})
	if err != nil {
		return err
	}
	fmt.Println("version", version)
	read, err := kv.Get(ctx, &kvpb.GetRequest{Key: []byte("greeting")})
	if err != nil {
		return err
	}
	fmt.Println(string(read.Value))

	version, err = put(ctx, kv, "session/go", []byte("new"), putOptions{ttlMillis: 60_000, idempotencyKey: rand.Text()})
	if err != nil {
		return err
	}
	if _, err := put(ctx, kv, "session/go", []byte("active"), putOptions{ttlMillis: 60_000, ifVersion: &version}); err != nil {
		return err
	}
	_, err = put(ctx, kv, "session/go", []byte("new"), putOptions{ttlMillis: 60_000, ifExists: new(false)})
	if failed, ok := errors.AsType[conditionError](err); ok {
		fmt.Println("the session exists, with version", failed.version)
		return nil
	}
	return err
}

func showTransactions(ctx context.Context, kv kvpb.KvServiceClient) error {
	visits, err := txn(ctx, kv, "", nil, increment("visits", 1))
	if err != nil {
		return err
	}
	fmt.Printf("visits %s\n", visits.Results[0].Value)
	for range 2 {
		switch charged, err := transfer(ctx, kv, "go-1", "account/a", "account/b", 5); {
		case err != nil:
			return err
		case charged:
			fmt.Println("payment go-1: charged")
		default:
			fmt.Println("payment go-1: already paid")
		}
	}
	return nil
}

// showPrefix reads a prefix, and then watches it until it sees its own change.
func showPrefix(ctx context.Context, kv kvpb.KvServiceClient) error {
	prefix, key := []byte("config/"), "config/go"
	if _, err := put(ctx, kv, key, []byte("old"), putOptions{onlyWriter: true}); err != nil {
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
			if _, err := put(ctx, kv, key, []byte("new"), putOptions{onlyWriter: true}); err != nil {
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
