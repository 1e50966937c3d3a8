package redisclient

import (
	"context"
	"net"
	"reflect"
	"time"

	"github.com/redis/go-redis/v9"
	"github.com/redis/go-redis/v9/maintnotifications"
)

// WithDefaults sets the options whose defaults differ between the supported versions of go-redis,
// and returns o. Scenarios are timed against these values, which are those of v9.22 and later:
// with the earlier read timeout of 3 s, a client would give up on a stall that it is meant to outlast.
//
// WriteTimeout and PoolTimeout stay unset, so that they follow a ReadTimeout that the caller sets.
func WithDefaults(o *redis.Options) *redis.Options {
	o.ReadTimeout = 5 * time.Second
	o.MinRetryBackoff, o.MaxRetryBackoff = 10*time.Millisecond, time.Second
	return o
}

// PoolSize is the size of a connection pool in the simulator, unless the lock overrides it. go-redis takes ten
// connections per core, but a history must not depend on the machine.
const PoolSize = 10

// bufferSize is more than the longest command of a lock, in bytes. A run opens dozens of connections, and clearing
// go-redis's 64 KiB for each of them costs more than the commands of a lock.
const bufferSize = 4 << 10

// Simulated returns the options for a node of the simulator.
func Simulated(addr string, dial func(context.Context) (net.Conn, error)) *redis.Options {
	return WithDefaults(&redis.Options{
		Addr: addr, Dialer: func(ctx context.Context, _, _ string) (net.Conn, error) { return dial(ctx) },
		PoolSize: PoolSize, ReadBufferSize: bufferSize, WriteBufferSize: bufferSize,
		// go-redis holds a mutex across the round trip in which it asks for maintenance notifications, which the
		// simulator lacks. A second connection that waits for that mutex stops virtual time.
		MaintNotificationsConfig: &maintnotifications.Config{Mode: maintnotifications.ModeDisabled},
	})
}

var pipelinePoolSize, hasPipelinePool = reflect.TypeFor[redis.Options]().FieldByName("PipelinePoolSize")

// PipelinePoolSize returns the option of that name, or 0 before go-redis v9.22, which added it.
func PipelinePoolSize(o *redis.Options) int {
	if !hasPipelinePool {
		return 0
	}
	return int(reflect.ValueOf(o).Elem().FieldByIndex(pipelinePoolSize.Index).Int())
}
