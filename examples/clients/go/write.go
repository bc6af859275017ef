package main

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"strconv"
	"time"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc/status"

	"example.com/kv/kvpb"
)

// errOutcomeUnknown means that the write may have been applied, or may still be applied later.
var errOutcomeUnknown = errors.New("the write may have been applied")

// conditionError means that nothing was applied, because a condition is not met.
type conditionError struct {
	index   int    // of the condition
	version uint64 // of its key; 0 if the key has no value
}

func (e conditionError) Error() string {
	return fmt.Sprintf("condition %d is not met; its key has version %d", e.index, e.version)
}

// errorInfo returns the node's error details, or nil if the error came from a library or a proxy.
func errorInfo(err error) *errdetails.ErrorInfo {
	for _, detail := range status.Convert(err).Details() {
		if info, ok := detail.(*errdetails.ErrorInfo); ok && info.Domain == "kvcluster.io" {
			return info
		}
	}
	return nil
}

// retry retries a write that was definitely not applied. After an unknown outcome, it retries only a repeatable write.
// Any error except errOutcomeUnknown means that no attempt of this call was applied.
func retry[T any](ctx context.Context, repeatable bool, write func(context.Context) (*T, error)) (*T, error) {
	unknown := false
	for pause := 50 * time.Millisecond; ; pause = min(2*pause, time.Second) {
		try, cancel := context.WithTimeout(ctx, 5*time.Second)
		response, err := write(try)
		cancel()
		info := errorInfo(err)
		details := info.GetMetadata()
		if info.GetReason() == "CONDITION_FAILED" {
			index, _ := strconv.Atoi(details["index"])
			version, _ := strconv.ParseUint(details["version"], 10, 64)
			return nil, conditionError{index, version}
		}
		if err == nil || details["index"] != "" { // an index means that an operation of a transaction failed
			return response, err
		}
		notApplied := details["mayHaveBeenApplied"] == "false"
		if unknown = unknown || !notApplied; unknown { // a later refusal does not undo an earlier attempt
			err = fmt.Errorf("%w: %w", errOutcomeUnknown, err)
		}
		if (notApplied && details["retryable"] != "true") || (!notApplied && !repeatable) {
			return nil, err
		}
		select {
		case <-ctx.Done():
			return nil, err
		case <-time.After(pause):
		}
	}
}

type putOptions struct {
	ttlMillis      uint64
	ifVersion      *uint64
	ifExists       *bool // new(false) requires that the key has no value
	idempotencyKey string
	onlyWriter     bool
}

// put returns the version of the write.
//
// With a condition or an idempotency key, the write runs as a transaction, which is safe to retry. Otherwise an unknown
// outcome is retried only for the key's only writer, because the retry could overwrite another client's write.
func put(ctx context.Context, kv kvpb.KvServiceClient, key string, value []byte, options putOptions) (uint64, error) {
	var conditions []*kvpb.TxnCondition
	if options.ifVersion != nil {
		conditions = append(conditions, ifVersion(key, *options.ifVersion))
	}
	if options.ifExists != nil {
		conditions = append(conditions, ifExists(key, *options.ifExists))
	}
	if len(conditions) > 0 || options.idempotencyKey != "" {
		response, err := txn(ctx, kv, options.idempotencyKey, conditions, set(key, value, options.ttlMillis))
		return response.GetVersion(), err
	}
	response, err := retry(ctx, options.onlyWriter, func(ctx context.Context) (*kvpb.WriteResponse, error) {
		return kv.Put(ctx, &kvpb.PutRequest{Key: []byte(key), Value: value, TtlMillis: options.ttlMillis})
	})
	return response.GetVersion(), err
}

// txn runs a transaction at most once. Every attempt has the same idempotency key; "" selects a random one.
//
// A later call with the same key replays the outcome, but only for the idempotency period: 10 minutes by default.
func txn(ctx context.Context, kv kvpb.KvServiceClient, idempotencyKey string, conditions []*kvpb.TxnCondition, operations ...*kvpb.TxnOperation) (*kvpb.TxnResponse, error) {
	request := &kvpb.TxnRequest{Conditions: conditions, Operations: operations, IdempotencyKey: cmp.Or(idempotencyKey, rand.Text())}
	return retry(ctx, true, func(ctx context.Context) (*kvpb.TxnResponse, error) { return kv.Txn(ctx, request) })
}

// transfer moves an amount once per payment ID. It returns false and no error if an earlier attempt has already moved it.
//
// The cluster forgets an idempotency key, so the transaction also writes a marker without a TTL, and requires its absence.
func transfer(ctx context.Context, kv kvpb.KvServiceClient, paymentID, source, target string, amount int64) (bool, error) {
	marker := "payments/" + paymentID
	unpaid := []*kvpb.TxnCondition{ifExists(marker, false)}
	markPaid := set(marker, strconv.AppendInt(nil, amount, 10), 0)
	response, err := txn(ctx, kv, paymentID, unpaid, increment(source, -amount), increment(target, amount), markPaid)
	if _, paid := errors.AsType[conditionError](err); paid {
		return false, nil
	}
	return err == nil && !response.Replayed, err
}

func ifVersion(key string, version uint64) *kvpb.TxnCondition {
	return &kvpb.TxnCondition{Key: []byte(key), Test: &kvpb.TxnCondition_Version{Version: version}}
}

func ifExists(key string, exists bool) *kvpb.TxnCondition {
	return &kvpb.TxnCondition{Key: []byte(key), Test: &kvpb.TxnCondition_Exists{Exists: exists}}
}

func set(key string, value []byte, ttlMillis uint64) *kvpb.TxnOperation {
	return &kvpb.TxnOperation{Key: []byte(key), Operation: &kvpb.TxnOperation_Put{Put: &kvpb.TxnPut{Value: value, TtlMillis: ttlMillis}}}
}

func increment(key string, amount int64) *kvpb.TxnOperation {
	return &kvpb.TxnOperation{Key: []byte(key), Operation: &kvpb.TxnOperation_Increment{Increment: &kvpb.TxnIncrement{By: &amount}}}
}
