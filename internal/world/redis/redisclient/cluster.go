package redisclient

import (
	"context"
	"errors"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/impl"
)

// reloadInterval is the maximum age of a client's slot map. By default go-redis reloads it after a
// redirect, and otherwise once a minute (every 10 s before v9.22). A dead primary sends no redirects, so
// a client would learn of its replacement a minute late, and a run would show nothing else.
const reloadInterval = 500 * time.Millisecond

// Cluster returns a client for a Redis Cluster. newNode creates the client of each node.
func Cluster(d *impl.Discovery, o *redis.Options, newNode func(*redis.Options) *redis.Client) *redis.ClusterClient {
	options := &redis.ClusterOptions{
		Addrs: d.Addrs, Dialer: dialer(d), ClusterStateReloadInterval: reloadInterval,
		MaxRedirects: max(o.MaxRetries, 0), // this client counts retries as redirects
	}
	copyOptions(options, o, "Dialer", "MaxRetries")
	gate, hook, resends := newTableGate(), &noResend{}, o.MaxRetries >= 0
	router := newSlotMapRouter()
	options.NewClient = func(o *redis.Options) *redis.Client {
		node := newNode(o)
		router.add(node)
		node.AddHook(tableWatcher{gate})
		if !resends {
			node.AddHook(hook)
		}
		return node
	}
	hook.cluster = redis.NewClusterClient(options)
	hook.cluster.AddHook(gate)
	return hook.cluster
}

// noResend turns off retries but keeps redirects, without which no client survives a failover.
// It replaces a network error by one that the cluster client does not retry:
//
//	0    SET NX is executed, and its reply is lost
//	0.1  sent again, it would find its own key and report failure
type noResend struct{ cluster *redis.ClusterClient }

// unknownOutcome does not unwrap, because go-redis would find the cause and retry.
type unknownOutcome struct{ text string }

func (e unknownOutcome) Error() string { return "not sent again: " + e.text }

// DialHook implements [redis.Hook].
func (*noResend) DialHook(next redis.DialHook) redis.DialHook { return next }

// ProcessHook implements [redis.Hook].
func (h *noResend) ProcessHook(next redis.ProcessHook) redis.ProcessHook {
	return func(ctx context.Context, cmd redis.Cmder) error {
		err := h.final(ctx, next(ctx, cmd))
		if err != nil {
			cmd.SetErr(err)
		}
		return err
	}
}

// ProcessPipelineHook implements [redis.Hook].
func (h *noResend) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return func(ctx context.Context, cmds []redis.Cmder) error {
		err := h.final(ctx, next(ctx, cmds))
		for _, cmd := range cmds {
			if cmd.Err() != nil {
				cmd.SetErr(h.final(ctx, cmd.Err()))
			}
		}
		return err
	}
}

// final hides a network error. The client learns nothing from the result, so final reloads its slots.
func (h *noResend) final(ctx context.Context, err error) error {
	var reply redis.Error
	if err == nil || errors.As(err, &reply) || errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded) {
		return err
	}
	h.cluster.ReloadState(ctx)
	return unknownOutcome{text: err.Error()}
}
