package main

import (
	"context"
	"slices"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"example.com/kv/kvpb"
)

// scripted returns fixed pages, and a fixed stream for each resume token.
type scripted struct {
	kvpb.UnimplementedKvServiceServer
	pages map[string]*kvpb.FindKeysResponse
}

func (s *scripted) FindKeys(_ context.Context, request *kvpb.FindKeysRequest) (*kvpb.FindKeysResponse, error) {
	return s.pages[string(request.After)], nil
}

func (s *scripted) Watch(request *kvpb.WatchRequest, stream kvpb.KvService_WatchServer) error {
	send := func(events ...*kvpb.WatchEvent) { _ = stream.Send(&kvpb.WatchResponse{Events: events}) }
	next := &kvpb.WatchCheckpoint{Token: request.Resume + "+"}
	switch request.Resume {
	case "":
		send(&kvpb.WatchEvent{Event: &kvpb.WatchEvent_Reset_{Reset_: next}})
		return status.Error(codes.Unavailable, "connection reset by peer")
	case "+":
		send(&kvpb.WatchEvent{Event: &kvpb.WatchEvent_Synced{Synced: next}}, &kvpb.WatchEvent{})
		return refusal("OVERLOADED")
	case "++":
		send(&kvpb.WatchEvent{Event: &kvpb.WatchEvent_Progress{Progress: next}})
		<-stream.Context().Done()
		return nil
	}
	return refusal("INVALID_PARAMETER")
}

func TestReadPrefixContinuesAfterAnEmptyPage(t *testing.T) {
	kv := serve(t, &scripted{pages: map[string]*kvpb.FindKeysResponse{
		"":  {IncludesValues: true, Items: []*kvpb.KeyValue{{Key: []byte("a")}}, Next: []byte("a")},
		"a": {IncludesValues: true, Next: []byte("b")},
		"b": {IncludesValues: true, Items: []*kvpb.KeyValue{{Key: []byte("c")}}},
	}})
	var keys []string
	for item, err := range readPrefix(t.Context(), kv, nil) {
		if err != nil {
			t.Fatal(err)
		}
		keys = append(keys, string(item.Key))
	}
	if !slices.Equal(keys, []string{"a", "c"}) {
		t.Errorf("keys %v", keys)
	}
}

func TestReadPrefixFailsOnAnEarlierRelease(t *testing.T) {
	kv := serve(t, &scripted{pages: map[string]*kvpb.FindKeysResponse{"": {Keys: [][]byte{[]byte("a")}}}})
	for _, err := range readPrefix(t.Context(), kv, nil) {
		if err != nil {
			return
		}
	}
	t.Error("no error")
}

func TestWatchResumesWithTheLatestTokenUntilAPermanentError(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	var seen []string
	for event, err := range watch(ctx, serve(t, &scripted{}), nil, 2*time.Second) {
		if err != nil {
			seen = append(seen, errorInfo(err).GetReason())
		} else {
			seen = append(seen, describe(event))
		}
	}
	if !slices.Equal(seen, []string{"reset", "synced", "progress", "INVALID_PARAMETER"}) {
		t.Errorf("events %v", seen)
	}
}

// expiring ends the first watch because its credential expires, and rejects the next credential.
type expiring struct {
	kvpb.UnimplementedKvServiceServer
}

func (expiring) Watch(request *kvpb.WatchRequest, stream kvpb.KvService_WatchServer) error {
	if request.Resume == "" {
		synced := &kvpb.WatchEvent{Event: &kvpb.WatchEvent_Synced{Synced: &kvpb.WatchCheckpoint{Token: "1"}}}
		_ = stream.Send(&kvpb.WatchResponse{Events: []*kvpb.WatchEvent{synced}})
	}
	refused := status.Convert(refusal("UNAUTHENTICATED")).Proto()
	refused.Code, refused.Message = int32(codes.Unauthenticated), "at "+request.Resume
	return status.ErrorProto(refused)
}

func TestWatchResumesAfterItsCredentialExpiresUnlessTheNextIsRejected(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	var last error
	for _, err := range watch(ctx, serve(t, expiring{}), nil, time.Minute) {
		last = err
	}
	if status.Convert(last).Message() != "at 1" {
		t.Errorf("error %v", last)
	}
}
