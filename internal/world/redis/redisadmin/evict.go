package redisadmin

import (
	"context"
	"errors"
	"fmt"
)

// ExceedMemory puts a server over its memory limit for a moment, so that it evicts every key that
// the policy allows. It reports whether there was any, and restores the server's settings.
func ExceedMemory(ctx context.Context, c Conn, policy string) (evicted bool, err error) {
	before, err := Info(ctx, c, "default")
	if err != nil {
		return false, err
	}
	set := func(option, value string) error {
		if err := c.Do(ctx, "CONFIG", "SET", option, value).Err(); err != nil {
			return fmt.Errorf("set %s to %s: %w", option, value, err)
		}
		return nil
	}
	if err := set("maxmemory-policy", policy); err != nil {
		return false, err
	}
	defer func() {
		err = errors.Join(err, set("maxmemory", Field(before, "maxmemory")), set("maxmemory-policy", Field(before, "maxmemory_policy")))
	}()
	// A server evicts before each command, but only for a limited time.
	err = set("maxmemory", "1")
	for count := Field(before, "evicted_keys"); err == nil; evicted = true {
		var stats string
		if stats, err = Info(ctx, c, "stats"); err != nil || Field(stats, "evicted_keys") == count {
			break
		}
		count = Field(stats, "evicted_keys")
	}
	return evicted, err
}
