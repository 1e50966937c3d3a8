package copies

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// A library may go through its connections in the order of their addresses in memory, as Celery does while it starts.
// The addresses in a copy differ from those of a fresh start, and either order is one that a real process may take.

// effect is a line of [trace.Trace.Outline].
type effect struct {
	at   time.Duration
	hash string
}

// effectsByWorker returns the effects of each worker. The lines about the end of the run belong to no worker.
func effectsByWorker(outline []string) map[string][]effect {
	all := map[string][]effect{}
	for _, line := range outline {
		worker, e := "", effect{hash: line}
		if words := strings.Fields(line); len(words) == 3 {
			if at, err := time.ParseDuration(words[0]); err == nil {
				worker, e = words[1], effect{at, words[2]}
			}
		}
		all[worker] = append(all[worker], e)
	}
	return all
}

// equalButForBursts reports whether two outlines differ only in the order of a worker's effects within short bursts.
// Everything before and after such a burst must happen at the same time.
func equalButForBursts(a, b []string) bool {
	first, second := effectsByWorker(a), effectsByWorker(b)
	return slices.Equal(first[""], second[""]) && maps.EqualFunc(first, second, isReordering)
}

func isReordering(a, b []effect) bool {
	if len(a) != len(b) {
		return false
	}
	// owed counts the effects that one list has had in the current burst, and the other has not.
	owed := map[string]int{}
	var burstEnd time.Duration
	for i := range a {
		if a[i] == b[i] {
			continue
		}
		// Equal requests on two connections differ only in their times when they change places.
		if followsEqual := i == 0 || a[i-1] == b[i-1]; followsEqual && len(owed) == 0 {
			burstEnd = min(a[i].at, b[i].at) + trace.NoticeableDelay
		}
		if max(a[i].at, b[i].at) > burstEnd {
			return false
		}
		owed[a[i].hash]++
		owed[b[i].hash]--
		maps.DeleteFunc(owed, func(_ string, n int) bool { return n == 0 })
	}
	return len(owed) == 0
}
