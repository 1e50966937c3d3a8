package redisclient

import (
	"reflect"
	"time"

	"github.com/redis/go-redis/v9"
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

var pipelinePoolSize, hasPipelinePool = reflect.TypeFor[redis.Options]().FieldByName("PipelinePoolSize")

// PipelinePoolSize returns the option of that name, or 0 before go-redis v9.22, which added it.
func PipelinePoolSize(o *redis.Options) int {
	if !hasPipelinePool {
		return 0
	}
	return int(reflect.ValueOf(o).Elem().FieldByIndex(pipelinePoolSize.Index).Int())
}
