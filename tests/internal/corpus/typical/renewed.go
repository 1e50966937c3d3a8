package typical

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast"
)

var renewIfMine = redis.NewScript(
	`if redis.call("GET", KEYS[1]) == ARGV[1] then return redis.call("PEXPIRE", KEYS[1], ARGV[2]) end return 0`)

// renewedLock renews its lease until it is released, and notifies its holder of a loss.
type renewedLock struct {
	client *redis.Client
	key    string
	ttl    time.Duration
	bug    bug
	// token is used for every acquisition if it is set.
	token string
}

// newImpatientClient turns off the client's retries: a resent SET would be refused because of the
// first. Its timeouts leave time to try again within the TTL.
func newImpatientClient(env holdfast.Env) *redis.Client {
	options := env.Nodes[0].Options()
	options.MaxRetries, options.DialerRetries, options.ContextTimeoutEnabled = -1, 1, true
	options.DialTimeout, options.ReadTimeout, options.WriteTimeout = env.TTL/10, env.TTL/10, env.TTL/10
	return redis.NewClient(options)
}

func newRenewedLock(env holdfast.Env, b bug) *renewedLock {
	l := &renewedLock{client: newImpatientClient(env), key: "orders:" + env.Name, ttl: env.TTL, bug: b}
	if b == tokenPerClient {
		l.token = rand.Text()
	}
	return l
}

func (l *renewedLock) Close() error { return l.client.Close() }

func (l *renewedLock) Acquire(ctx context.Context) (holdfast.Lease, error) {
	s := &renewedLease{locker: l, token: cmp.Or(l.token, rand.Text()), lost: make(chan struct{})}
	asked := time.Now()
	err := l.client.Do(ctx, "SET", l.key, s.token, "NX", "PX", l.ttl.Milliseconds()).Err()
	if errors.Is(err, redis.Nil) {
		return nil, holdfast.ErrNotObtained
	}
	if err != nil { // it may have been granted anyway
		_, _ = s.delete(ctx)
		return nil, err
	}
	s.until = asked.Add(l.ttl)
	s.alarm = time.AfterFunc(time.Until(s.until), s.lose)
	ctx, s.stop = context.WithCancel(context.WithoutCancel(ctx))
	if l.bug != renewerNeverStarts {
		s.renewer.Go(func() { s.renew(ctx) })
	}
	return s, nil
}

type renewedLease struct {
	locker *renewedLock
	token  string

	stop    context.CancelFunc
	renewer sync.WaitGroup

	mu    sync.Mutex
	until time.Time
	alarm *time.Timer
	lost  chan struct{}
}

// Until is when the lease ends unless it is renewed.
func (s *renewedLease) Until() time.Time {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.until
}

// Lost is closed when the lease has ended before it was released.
func (s *renewedLease) Lost() <-chan struct{} { return s.lost }

// renew extends the lease after each third of the TTL, and retries sooner after an error.
func (s *renewedLease) renew(ctx context.Context) {
	pause := s.locker.ttl / 3
	if s.locker.bug == renewerTooLate {
		pause = s.locker.ttl
	}
	for {
		select {
		case <-ctx.Done():
			return
		case <-s.lost:
			return
		case <-time.After(pause):
		}
		asked := time.Now()
		renewed, err := renewIfMine.Run(ctx, s.locker.client, []string{s.locker.key}, s.token, s.locker.ttl.Milliseconds()).Int()
		switch {
		case err != nil:
			pause = s.locker.ttl / 20
		case renewed == 0:
			s.lose()
		default:
			pause = s.locker.ttl / 3
			s.lengthen(asked)
		}
	}
}

// lengthen counts the lease from when its renewal was sent, unless it ended before the reply.
func (s *renewedLease) lengthen(asked time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.alarm.Stop() {
		s.until = asked.Add(s.locker.ttl)
		s.alarm.Reset(time.Until(s.until))
	}
}

// lose notifies the holder.
func (s *renewedLease) lose() {
	s.mu.Lock()
	defer s.mu.Unlock()
	select {
	case <-s.lost:
	default:
		close(s.lost)
	}
}

func (s *renewedLease) Release(ctx context.Context) error {
	switch s.locker.bug {
	case renewerOutlivesRelease:
	case renewerNotAwaited:
		s.stop()
	case renewerStopsAfterDelete:
		defer s.renewer.Wait()
		defer s.stop()
	default:
		s.stop()
		s.renewer.Wait()
	}
	s.alarm.Stop()
	deleted, err := s.delete(ctx)
	if err == nil && deleted == 0 {
		return holdfast.ErrNotHeld
	}
	return err
}

// delete removes the key if it is ours. It retries, even after the caller's deadline, because
// others would wait until the key expires.
func (s *renewedLease) delete(ctx context.Context) (deleted int, err error) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), s.locker.ttl/3)
	defer cancel()
	for range 3 {
		deleted, err = deleteIfMine.Run(ctx, s.locker.client, []string{s.locker.key}, s.token).Int()
		if err == nil {
			break
		}
	}
	return deleted, err
}
