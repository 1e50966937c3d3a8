package confirm

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"runtime"
	"strconv"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/archive"
	"github.com/holdfast-io/holdfast/internal/lock/divergence"
	"github.com/holdfast-io/holdfast/internal/lock/harness/play"
	"github.com/holdfast-io/holdfast/internal/lock/runs"
	"github.com/holdfast-io/holdfast/internal/system/goroutines"
	"github.com/holdfast-io/holdfast/scenarios"
)

// origins is what a replay has shown about where the commands of a run come from. Its maps are by event index.
type origins struct {
	// senders has the stacks that certainly wrote a command. They identify a defect.
	senders map[int]callStack
	// stacks has those to print: also of a goroutine that waited for a command, or of commands like it.
	stacks map[int]callStack
	// during is from [callsDuring].
	during map[int]string
	// methods has the declaration of the lock's method for each call.
	methods map[string]callStack
	// difference describes where the replay has left the run, after agreed events. It is empty if it has not.
	difference string
	agreed     int
	// silent is why an adapter's command has no stack, and unknown why nothing has one.
	silent, unknown string
}

// callersOf replays the run that produced want, which takes as long as the original, to find the call
// stack that sent each command. The other arguments are as in [runs.Executor.PlayScenario].
func callersOf(ctx context.Context, executor runs.Executor, s *scenarios.Scenario, lock impl.Spec, j archive.Job,
	want *history.History) (*origins, error) {
	if want == nil {
		return nil, errors.New("cannot find callers: the run has no history")
	}
	if cluster.World(j.World).Real() {
		return nil, fmt.Errorf("callers are known in the %s world only, and the run was on %s", cluster.Sim, j.World)
	}
	j.Scenario, j.Lock = s.Name, lock.Name
	cfg, err := executor.Configure(s, lock, j, "")
	if err != nil {
		return nil, err
	}
	cfg.Callers = true
	r := play.Play(ctx, cfg)
	if r.Callers == nil {
		return nil, fmt.Errorf("the replay did not finish: %w", cmp.Or(r.Err, errors.New(r.Skipped)))
	}
	o := &origins{during: callsDuring(want.Events), methods: map[string]callStack{}}
	if lock.File != "" {
		o.senders, o.silent = reportedStacks(r.Stacks), "the adapter has reported no stack for this command."
		o.stacks = o.senders
	} else {
		o.addGoStacks(r, self().repositoryOf(cmp.Or(lock.Package, PackageOf(lock.New))))
	}
	o.stacks = withoutHelpers(o.stacks)
	got := r.History.Events
	if o.agreed = divergence.First(want.Events, got); o.agreed >= 0 {
		o.difference = divergence.Describe(want.Events, got)
		replayed := o.stacks
		o.senders, o.stacks = matched(want.Events, got, o.senders), matched(want.Events, got, replayed)
		addAlike(o.stacks, want.Events, got, replayed)
	}
	return o, nil
}

// addGoStacks adds the stacks and methods of a Go lock, whose constructor is in the repository own.
func (o *origins) addGoStacks(r *play.Result, own string) {
	if r.Processes == "" {
		o.senders = stacks(r.Callers, own)
	} else {
		o.senders, r.Waiters = hostedStacks(r.Stacks, own), nil
	}
	o.stacks = maps.Clone(o.senders)
	known := map[*runtime.Frame]callStack{} // most commands share a few waiters
	for i, waiter := range r.Waiters {
		stack, ok := known[&waiter[0]]
		if !ok {
			stack = self().lockFrames(resolve(waiter), own)
			known[&waiter[0]] = stack
		}
		if o.stacks[i] == nil && len(stack) > 0 {
			o.stacks[i] = stack
		}
	}
	for call, at := range r.Methods {
		o.methods[call] = self().lockFrames(resolve([]runtime.Frame{at}), own)
	}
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
			stack = self().lockFrames(resolve(goroutines.Resolve(calls)), own)
			known[string(key)] = stack
		}
		if len(stack) > 0 {
			all[i] = stack
		}
	}
	return all
}

// hostedStacks is like [stacks] for what the processes of a Go lock have reported.
func hostedStacks(reported map[int][]string, own string) map[int]callStack {
	all := map[int]callStack{}
	for i, whole := range reportedStacks(reported) {
		var frames []runtime.Frame
		for _, f := range whole {
			frames = append(frames, runtime.Frame{Function: f.Func, File: f.File, Line: f.Line})
		}
		if stack := self().lockFrames(resolve(frames), own); len(stack) > 0 {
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
