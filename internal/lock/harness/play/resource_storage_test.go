package play

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/internal/world/resource/value"
)

// failOnceStorage is a storage backend that fails at its second call and would work again after it.
type failOnceStorage struct {
	*value.Builtin
	calls int
}

func (f *failOnceStorage) Do(ctx context.Context, c value.Call) (value.Outcome, error) {
	f.calls++
	if f.calls == 2 {
		return value.Outcome{}, errors.New("the disk is full")
	}
	return f.Builtin.Do(ctx, c)
}

// After a storage error, no request is forwarded, answered or recorded.
func TestResourceStopsAfterAStoreError(t *testing.T) {
	storage := &failOnceStorage{Builtin: value.NewBuiltin(value.Guarded)}
	var seen []history.Resource
	var reported []error
	endpoint := NewResource(storage, func(ev history.Event) { seen = append(seen, *ev.Resource) }, func(err error) { reported = append(reported, err) })
	session := endpoint.Session("c1")
	write := []byte(`{"f":"write","fence":1}`)
	if got := string(session(write)); got != `{"version":1}` || endpoint.Err() != nil {
		t.Fatalf("the first: %s, %v", got, endpoint.Err())
	}
	for range 3 {
		if got := session(write); got != nil {
			t.Errorf("answered %s", got)
		}
	}
	if endpoint.Err() == nil || len(reported) != 1 || storage.calls != 2 || len(seen) != 1 {
		t.Errorf("err %v, told %v, %d calls, recorded %v", endpoint.Err(), reported, storage.calls, seen)
	}
}

// driftingStorage is a storage backend that changes its value by itself after its second call.
type driftingStorage struct {
	*value.Builtin
	calls int
	by    int64
}

func (m *driftingStorage) Do(ctx context.Context, c value.Call) (value.Outcome, error) {
	out, err := m.Builtin.Do(ctx, c)
	m.calls++
	if m.calls > 2 {
		out.Before, out.Version = out.Before+m.by, out.Version+m.by
	}
	return out, err
}

// A storage backend that forgets a write, or that others write to, cannot serve as evidence.
func TestResourceStopsIfTheStoreChangesByItself(t *testing.T) {
	for by, want := range map[int64]string{-1: "it has version 1, but the last call left version 2", 5: "it has version 7"} {
		for _, call := range []string{`{"f":"read"}`, `{"f":"write","seen":2}`} {
			storage := &driftingStorage{Builtin: value.NewBuiltin(value.Plain), by: by}
			seen := 0
			endpoint := NewResource(storage, func(history.Event) { seen++ }, nil)
			session := endpoint.Session("c1")
			for range 2 {
				session([]byte(`{"f":"write"}`))
			}
			if got := session([]byte(call)); got != nil || endpoint.Err() == nil || !strings.Contains(endpoint.Err().Error(), want) || seen != 2 {
				t.Errorf("%s after a change by %d: answered %s, recorded %d, %v, want %q", call, by, got, seen, endpoint.Err(), want)
			}
		}
	}
}
