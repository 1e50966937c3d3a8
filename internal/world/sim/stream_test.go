package sim

import (
	"strings"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
)

const readJobs = "XREADGROUP GROUP workers w1 BLOCK 0 STREAMS jobs >"

// A promoted replica has the delivery to a blocked consumer, and nothing that was still on its way.
func TestStreamSurvivesFailover(t *testing.T) {
	const lag, dump = 3 * time.Second, "XINFO STREAM jobs FULL"
	inTracedWorld(t, Config{Topology: cluster.Replicated, Nodes: 2, Clients: 1, ReplicationLag: lag}, func(s testWorld) {
		producer, consumer := s.rawConn("c1"), s.rawConn("c1")
		exchange(consumer, "XGROUP CREATE jobs workers $ MKSTREAM", readJobs)
		exchange(producer, "XADD jobs 1 job a", "XADD jobs 2 job b", "XADD jobs 3 job c")
		exchange(consumer, readJobs)
		want := exchange(producer, dump)
		time.Sleep(lag)
		exchange(producer, "XACK jobs workers 1", "XDEL jobs 2", "XADD jobs MAXLEN 1 4 job d", "XGROUP CREATECONSUMER jobs workers w2")
		s.ok("kill", s.Kill(s.ctx, "n1"))
		s.ok("promote", s.Promote(s.ctx, "n2"))
		promoted, err := s.Dial(s.ctx, "c1", "n2")
		s.ok("dial", err)
		if got := exchange(promoted, dump); got != want || !strings.Contains(got, "pel-count\r\n:3") {
			t.Errorf("the replica has\n%q, want\n%q", got, want)
		}
	})
}

func TestLostStreamUnblocksConsumers(t *testing.T) {
	for name, lose := range map[string]func(s testWorld){
		"expiry": func(testWorld) { time.Sleep(time.Minute) },
		"flush":  func(s testWorld) { s.ok("flush", s.Flush(s.ctx, "n1", false)) },
		"eviction": func(s testWorld) {
			_, err := s.Evict(s.ctx, "n1", "jobs")
			s.ok("evict", err)
		},
	} {
		inTracedWorld(t, single(1), func(s testWorld) {
			consumer := s.rawConn("c1")
			exchange(consumer, "XGROUP CREATE jobs workers $ MKSTREAM", "EXPIRE jobs 60", readJobs)
			lose(s)
			if got := exchange(consumer); !strings.HasPrefix(got, "-NOGROUP") {
				t.Errorf("after %s the consumer got %q", name, got)
			}
		})
	}
}
