package main

import (
	"cmp"
	"context"
	"errors"
	"iter"
	"math/rand/v2"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"example.com/kv/kvpb"
)

// Nodes send a progress event every 10 s, so a longer silence means a dead connection.
const silenceLimit = 25 * time.Second

// readPrefix yields the keys with a prefix in byte order, each with its value, version and expiry. This is not a snapshot.
func readPrefix(ctx context.Context, kv kvpb.KvServiceClient, prefix []byte) iter.Seq2[*kvpb.KeyValue, error] {
	return func(yield func(*kvpb.KeyValue, error) bool) {
		for after := []byte(nil); ; {
			page, err := kv.FindKeys(ctx, &kvpb.FindKeysRequest{Prefix: prefix, After: after, Values: true})
			if err == nil && !page.IncludesValues {
				err = errors.New("the node's release cannot read values by prefix; upgrade it")
			}
			if err != nil {
				yield(nil, err)
				return
			}
			for _, item := range page.Items {
				if !yield(item, nil) {
					return
				}
			}
			if after = page.Next; len(after) == 0 { // an empty page is not necessarily the last
				return
			}
		}
	}
}

// watch yields the current values under a prefix and then their changes. Events may repeat.
//
// It reconnects with the latest token. If the token is too old, the node sends a reset event and all values again: at
// the next synced event, discard the keys that were not sent since.
func watch(ctx context.Context, kv kvpb.KvServiceClient, prefix []byte, silence time.Duration) iter.Seq2[*kvpb.WatchEvent, error] {
	const firstPause = 50 * time.Millisecond
	return func(yield func(*kvpb.WatchEvent, error) bool) {
		token := ""
		for pause := firstPause; ; pause = min(2*pause, 2*time.Second) {
			request := &kvpb.WatchRequest{Target: &kvpb.WatchRequest_Prefix{Prefix: prefix}, List: true, Resume: token}
			established := false
			err := receive(ctx, kv, request, silence, func(event *kvpb.WatchEvent) bool {
				established = true
				if checkpoint := cmp.Or(event.GetReset_(), event.GetSynced(), event.GetProgress()); checkpoint != nil {
					token = checkpoint.Token
				}
				if event.GetSynced() != nil {
					pause = firstPause
				}
				return event.Event == nil || yield(event, nil) // ignore event types of later releases
			})
			if err == nil {
				return
			}
			// A watch ends when its credential expires. The next call sends the renewed one, or fails at once.
			expired := established && status.Code(err) == codes.Unauthenticated
			if !isRetryable(err) && !expired {
				yield(nil, err)
				return
			}
			select {
			case <-ctx.Done():
				yield(nil, errors.Join(ctx.Err(), err))
				return
			case <-time.After(pause/2 + rand.N(pause/2)):
			}
		}
	}
}

// receive runs one Watch call. It returns nil only if handle returns false.
func receive(ctx context.Context, kv kvpb.KvServiceClient, request *kvpb.WatchRequest, silence time.Duration, handle func(*kvpb.WatchEvent) bool) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stream, err := kv.Watch(ctx, request)
	if err != nil {
		return err
	}
	for {
		timer := time.AfterFunc(silence, cancel)
		response, err := stream.Recv()
		timer.Stop()
		if err != nil {
			return err
		}
		for _, event := range response.Events {
			if !handle(event) {
				return nil
			}
		}
	}
}

func isRetryable(err error) bool {
	if info := errorInfo(err); info != nil {
		return info.Metadata["retryable"] == "true"
	}
	return status.Code(err) != codes.Unimplemented
}
