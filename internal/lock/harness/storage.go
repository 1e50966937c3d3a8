package harness

import (
	"context"
	"errors"
	"fmt"

	"github.com/holdfast-io/holdfast/internal/lock/harness/play"
	"github.com/holdfast-io/holdfast/internal/world/resource"
	"github.com/holdfast-io/holdfast/internal/world/resource/value"
)

// OpenStorage creates the protected value of one run at p. The caller must close the storage to remove it.
func OpenStorage(ctx context.Context, p value.Place, rule value.Rule) (play.Storage, error) {
	switch p.Kind() {
	case value.KindBuiltin:
		return value.NewBuiltin(rule), nil
	case value.KindSQLite:
		return opened(resource.OpenSQLite(ctx, p, rule))
	case value.KindPostgres:
		return opened(resource.OpenPostgres(ctx, p, rule))
	case value.KindRedis:
		return opened(resource.OpenRedis(ctx, p, rule))
	}
	return nil, fmt.Errorf("%w: unknown kind of store %q", value.ErrStorage, p.Kind())
}

// opened converts s to a Storage without wrapping a nil pointer in a non-nil interface.
func opened[S play.Storage](s S, err error) (play.Storage, error) {
	if err != nil {
		return nil, err
	}
	return s, nil
}

// CheckStorage verifies that p is usable by creating, writing and removing a value there.
func CheckStorage(ctx context.Context, p value.Place) (err error) {
	play.Silence()
	s, err := OpenStorage(ctx, p, value.Guarded)
	if err != nil {
		return err
	}
	_, err = s.Do(ctx, value.Call{Write: true, Fence: new(uint64)})
	return errors.Join(err, s.Close(context.WithoutCancel(ctx)))
}
