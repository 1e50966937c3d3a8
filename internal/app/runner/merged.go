package runner

import (
	"fmt"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// noteMergedServers adds a remark if the workers have reached the default server at two addresses, which may be
// two servers in production. A flush through one address then proves nothing. The caller holds the mutex.
func (r *run) noteMergedServers() {
	var addresses []string
	flushes := false
	isFlush := func(words []string) bool { return strings.HasPrefix(words[0], "FLUSH") }
	for i := range r.Events {
		e, raw := &r.Events[i], &r.rawEvents[i]
		if e.Kind != trace.Redis || e.Server != "" || r.servers != nil {
			continue
		}
		flushes = flushes || slices.ContainsFunc(raw.commands, isFlush)
		if !slices.Contains(addresses, raw.address) {
			addresses = append(addresses, raw.address)
		}
	}
	if len(addresses) < 2 {
		return
	}
	slices.Sort(addresses)
	other := addresses[len(addresses)-1]
	if other == RedisAddress {
		other = addresses[0]
	}
	text := r.app.redact(fmt.Sprintf("whether %s is a Redis of its own: the workers use several addresses, "+
		"and all lead to the Redis in REDIS_URL. If it is a separate server, add --redis %[1]s", other))
	if flushes && r.IsBroken() && r.Unknown == "" {
		r.Unknown = "the invariant breaks after a flush, and it is not known " + text + "; otherwise use one address"
	}
	r.remark(text)
}
