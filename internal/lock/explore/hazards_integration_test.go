//go:build integration

package explore

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/impl"
)

// tokenLock is SET NX PX with an owner check, and a token of the test's choice.
type tokenLock struct {
	redis.UniversalClient
	env      impl.Env
	newToken func() string
}

func (l tokenLock) Acquire(ctx context.Context) (impl.Lease, error) {
	token := l.newToken()
	isSet, err := l.SetNX(ctx, l.env.Name, token, l.env.TTL).Result()
	if err == nil && !isSet {
		err = impl.ErrNotObtained
	}
	if err != nil {
		return nil, err
	}
	return tokenLease{l, token}, nil
}

type tokenLease struct {
	lock  tokenLock
	token string
}

func (l tokenLease) Release(ctx context.Context) error {
	const script = `if redis.call("GET", KEYS[1]) == ARGV[1] then return redis.call("DEL", KEYS[1]) end return 0`
	deleted, err := l.lock.Eval(ctx, script, []string{l.lock.env.Name}, l.token).Int()
	if err == nil && deleted == 0 {
		return impl.ErrNotHeld
	}
	return err
}

func TestATokenThatIsTheTimeOfDay(t *testing.T) {
	for _, c := range []struct {
		name     string
		newToken func() string
		isShared bool
	}{
		{"seconds", func() string { return time.Now().Format(time.DateTime) }, true},
		{"milliseconds", func() string { return time.Now().Format(time.StampMilli) }, true},
		{"with a random part", func() string { return time.Now().Format(time.DateTime) + impl.NewIdentifier() }, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			lock := impl.Spec{Name: "mine", New: func(env impl.Env) (impl.Lock, error) {
				return tokenLock{env.Nodes[0].Client(env.Nodes[0].Options()), env, c.newToken}, nil
			}}
			f := directed(t, lock, "at one instant")
			isFound := slices.ContainsFunc(f.Groups, func(g Group) bool { return g.Kind == checker.Broken })
			if isFound != c.isShared || !c.isShared && len(f.Groups) > 0 {
				t.Errorf("found %s, want two holders: %v", titles(f), c.isShared)
			}
		})
	}
}
