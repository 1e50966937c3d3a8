//go:build integration

package sim

import (
	"bytes"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

// An old node has the commands and options of Redis 7.0, for clients and for scripts.
func TestOldNodeRejectsWhatThatVersionLacks(t *testing.T) {
	p := pairWith(t, startServer(t, needs.SystemRedis(t, oldVersion.text), epoch))
	p.node.world.cfg.OldRedis = true
	isRejected := func(reply []byte) bool {
		return unknownCommandError.Match(reply) && !bytes.Contains(reply, []byte("simulator")) ||
			bytes.Contains(reply, []byte(errNotInScript))
	}
	for _, args := range everyCommand([]string{"COMMAND|DOCS"}) {
		requests := [][]string{args, append([]string{"EVAL", callScript, "0"}, args...)}
		for _, request := range requests {
			want, err := p.real.dial(t).ask(encode(request))
			got := p.node.newSession("c1").feed(string(encode(request))).reply
			if err != nil || isRejected(got) != isRejected(want) {
				t.Errorf("%q (%v):\n  Redis %q\n  sim   %q", request, err, want, got)
			}
		}
	}
	for line := range strings.Lines(`COMMAND COUNT
		HELLO
		SET k v IFEQ w
		ZRANK z m WITHSCORE
		EVAL return{redis.REDIS_VERSION,redis.REDIS_VERSION_NUM} 0
		EVAL return(redis.pcall(unpack(ARGV))) 0 XREAD BLOCK 1 STREAMS s $`) {
		if d := p.do(strings.Fields(line)...); d != "" {
			t.Error(d)
		}
	}
}
