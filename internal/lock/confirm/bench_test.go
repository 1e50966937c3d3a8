package confirm

import (
	"testing"

	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/impl/redlock"
	"github.com/holdfast-io/holdfast/internal/archive"
	"github.com/holdfast-io/holdfast/internal/lock/harness/play"
	"github.com/holdfast-io/holdfast/internal/lock/runs"
	"github.com/holdfast-io/holdfast/scenarios"
)

// BenchmarkRun measures a run of about 3,700 commands: plain, recording callers, and resolving stacks.
func BenchmarkRun(b *testing.B) {
	lock := impl.Spec{Name: "redlock", New: redlock.New, Quorum: true}
	s, err := scenarios.Load("slow-work")
	if err != nil {
		b.Fatal(err)
	}
	for _, noted := range []bool{false, true} {
		b.Run(map[bool]string{false: "plain", true: "noted"}[noted], func(b *testing.B) {
			for b.Loop() {
				cfg, err := runs.Executor{}.Configure(s, lock, archive.Job{Seed: 2}, "")
				if err != nil {
					b.Fatal(err)
				}
				cfg.Callers = noted
				play.Play(b.Context(), cfg)
			}
		})
	}
	_, h := runs.Executor{}.PlayScenario(b.Context(), s, lock, archive.Job{Seed: 2})
	b.Run("stacks", func(b *testing.B) {
		for b.Loop() {
			if _, err := callersOf(b.Context(), runs.Executor{}, s, lock, archive.Job{Seed: 2}, h); err != nil {
				b.Fatal(err)
			}
		}
	})
}
