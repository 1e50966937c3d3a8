package demonstrate

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"regexp"
	"strconv"

	"github.com/holdfast-io/holdfast/campaign/runs"
	"github.com/holdfast-io/holdfast/cluster"
	"github.com/holdfast-io/holdfast/harness/play"
	"github.com/holdfast-io/holdfast/history"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/scenarios"
	"github.com/holdfast-io/holdfast/store"
)

// errAnotherRun means that a replay did not reproduce the original run.
var errAnotherRun = errors.New("the replay differs from the run")

// callersOf replays the run that produced want, which takes as long as the original. It returns the
// call stack that sent each command, by index in want.Events. The other arguments are as in
// [runs.Kit.PlayScenario].
//
// Events without a known caller are omitted, such as an expiry or a write from a library's own
// goroutine. With [errAnotherRun], the result covers each client up to where it diverged from want.
// With any other error it is nil.
func callersOf(ctx context.Context, kit runs.Kit, s *scenarios.Scenario, lock impl.Spec, j store.Job, want *history.History) (map[int]callStack, error) {
	if want == nil {
		return nil, errors.New("cannot find callers: the run has no history")
	}
	if cluster.World(j.World).Real() {
		return nil, fmt.Errorf("callers are known in the %s world only, and the run was on %s", cluster.Sim, j.World)
	}
	j.Scenario, j.Lock = s.Name, lock.Name
	cfg, err := kit.Configure(s, lock, j, "")
	if err != nil {
		return nil, err
	}
	cfg.Callers = true
	r := play.Play(ctx, cfg)
	if r.Callers == nil {
		return nil, fmt.Errorf("the replay did not finish: %w", cmp.Or(r.Err, errors.New(r.Skipped)))
	}
	all := reportedStacks(r.Stacks)
	if lock.File == "" {
		all = stacks(r.Callers, self().repositoryOf(cmp.Or(lock.Package, PackageOf(lock.New))))
	}
	if at := firstDifference(want.Events, r.History.Events); at >= 0 {
		const reasons = "the lock's goroutines race, it uses randomness that cannot be seeded, " +
			"such as math/rand/v2, or it keeps state between runs"
		err := fmt.Errorf("%w from event %d on: %s", errAnotherRun, at, reasons)
		return matched(want.Events, r.History.Events, all), err
	}
	return all, nil
}

// stacks returns the frames in the lock's code for each event that has any. Symbolizing is slow and
// most commands come from a few call sites, so each distinct stack is resolved once.
func stacks(callers map[int][]uintptr, own string) map[int]callStack {
	all, known := map[int]callStack{}, map[string]callStack{}
	var key []byte
	for i, calls := range callers {
		key = key[:0]
		for _, pc := range calls {
			key = binary.NativeEndian.AppendUint64(key, uint64(pc))
		}
		stack, ok := known[string(key)]
		if !ok {
			stack = self().lockFrames(resolve(calls), own)
			known[string(key)] = stack
		}
		if len(stack) > 0 {
			all[i] = stack
		}
	}
	return all
}

var reportedFrame = regexp.MustCompile(`^(.+):(\d{1,9}) (.+)$`)

// reportedStacks parses the stacks that an adapter reported. Malformed frames are skipped.
func reportedStacks(reported map[int][]string) map[int]callStack {
	all := map[int]callStack{}
	for i, stack := range reported {
		for _, text := range stack {
			if m := reportedFrame.FindStringSubmatch(text); m != nil {
				line, _ := strconv.Atoi(m[2]) // at most nine digits
				all[i] = append(all[i], frame{File: m[1], Line: line, Func: m[3]})
			}
		}
	}
	return all
}
