package play

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/core/files/secret"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/lock/optional"
	"github.com/holdfast-io/holdfast/scenarios"
)

// thread records the events of one sequential thread of a client under its process number.
// Recording blocks until the client may continue.
type thread struct {
	client  string
	number  int // among the client's threads
	process int
	// retire is what is added to the process number after an unknown outcome.
	retire int
	clock  func() int64
	record func(history.Event)
	// firstDelay separates the record of the thread's first acquire from the call; see [Client.firstDelay].
	firstDelay time.Duration
}

// note records an event of the thread.
func (t *thread) note(op history.Op) {
	op.Process, op.Client, op.Thread = t.process, t.client, t.number
	t.record(history.Event{T: t.clock(), Op: &op})
}

// done records a completion. After an unknown outcome the thread takes a new process number, as in
// Jepsen, because the call may still take effect.
func (t *thread) done(op history.Op) {
	t.note(op)
	if op.Type == history.Info {
		t.process += t.retire
	}
}

// outcome turns an error into the type, code and text of a completion.
func outcome(op history.Op, err error) history.Op {
	if err == nil {
		op.Type = history.OK
		return op
	}
	class := impl.Classify(err)
	op.Type, op.Code, op.Error = history.Info, string(class.Code), errorText(err)
	op.Running = errors.Is(err, impl.ErrUnanswered)
	if class.Definite {
		op.Type = history.Fail
	}
	return op
}

// recorded wraps a lock and records its calls. Workloads never use a lock directly. An invocation is
// timestamped before the call and a completion after it, so a pause in between can only shorten a
// belief, never create a false overlap.
type recorded struct {
	lock   impl.Lock
	name   string
	ttl    time.Duration
	thread *thread
	start  time.Time // of the run, on this client's clock
}

// deadlineOf returns ctx's deadline in nanoseconds of the run, or nil if it has none.
func deadlineOf(ctx context.Context, start time.Time) *int64 {
	at, ok := ctx.Deadline()
	if !ok {
		return nil
	}
	ns := at.Sub(start).Nanoseconds()
	return &ns
}

// hold is a recorded acquisition.
type hold struct {
	lease      impl.Lease
	lock       *recorded
	thread     *thread
	start      time.Time
	acq        int
	mode       string
	fence      *uint64
	validUntil time.Time // the end of validity that the lease last reported
	// renewal is set once a failed renewal has been recorded.
	renewal bool
	// hasNoticed is set once a loss notice has been recorded.
	hasNoticed bool
}

// acquire makes one attempt with acquisition number acq. The mode is empty unless the workload has readers.
func (r *recorded) acquire(ctx context.Context, acq int, mode string) (*hold, error) {
	r.thread.note(history.Op{F: history.Acquire, Type: history.Invoke, Lock: r.name, Acq: acq, Mode: mode, Deadline: deadlineOf(ctx, r.start)})
	if delay := r.thread.firstDelay; delay > 0 {
		r.thread.firstDelay = 0
		time.Sleep(delay)
	}
	lease, err := r.callAcquire(ctx, mode)
	if lease == nil && err == nil {
		panic(impl.ErrNoLease) // as its caller would
	}
	op := outcome(history.Op{F: history.Acquire, Lock: r.name, Acq: acq, Mode: mode}, err)
	if err != nil {
		r.thread.done(op)
		return nil, err
	}
	h := &hold{lease: lease, lock: r, thread: r.thread, start: r.start, acq: acq, mode: mode}
	if f, ok := optional.As[impl.Fencer](lease); ok {
		fence := f.Fence()
		h.fence = &fence
	}
	op.Fence = h.fence
	op.Until = h.refreshValidity()
	r.thread.done(op)
	return h, nil
}

// callAcquire calls the lock's acquire method for the mode.
func (r *recorded) callAcquire(ctx context.Context, mode string) (impl.Lease, error) {
	both, _ := r.lock.(impl.RWLock) // a run with readers has such a lock
	switch mode {
	case history.Reading:
		return both.AcquireRead(ctx)
	case history.Writing:
		return both.AcquireWrite(ctx)
	}
	return r.lock.Acquire(ctx)
}

// op returns an event of this acquisition.
func (h *hold) op(f string, t history.Type) history.Op {
	return history.Op{F: f, Type: t, Lock: h.lock.name, Acq: h.acq}
}

// note records what the holder noticed or did.
func (h *hold) note(f string) { h.thread.note(h.op(f, history.Note)) }

// refreshValidity returns the lease's end of validity in nanoseconds of the run, or nil if it has none.
func (h *hold) refreshValidity() *int64 {
	v, ok := optional.As[impl.Validity](h.lease)
	if !ok {
		return nil
	}
	h.validUntil = v.Until()
	until := h.validUntil.Sub(h.start).Nanoseconds()
	return &until
}

// valid reports whether the lease still holds, and records any change. A lease that reports neither
// validity nor loss is assumed to hold.
func (h *hold) valid() bool {
	h.askRenewal()
	if h.isLost() {
		h.noteLoss()
		return false
	}
	before := h.validUntil
	until := h.refreshValidity()
	if until == nil {
		return true
	}
	if !h.validUntil.Equal(before) {
		op := h.op(history.Check, history.Note)
		op.Until = until
		h.thread.note(op)
	}
	if !time.Now().Before(h.validUntil) {
		h.note(history.Abandon)
		return false
	}
	return true
}

// askRenewal records the first renewal error. The workload ignores it, just as a logged error
// would not stop a real holder.
func (h *hold) askRenewal() {
	s, ok := optional.As[impl.SelfRenewing](h.lease)
	if !ok || h.renewal {
		return
	}
	if err := s.RenewalErr(); err != nil {
		h.renewal = true
		op := h.op(history.Renewal, history.Note)
		op.Code, op.Error = string(impl.Classify(err).Code), errorText(err)
		h.thread.note(op)
	}
}

// lost returns the lease's loss channel, or nil if it has none.
func (h *hold) lost() <-chan struct{} {
	if l, ok := optional.As[impl.LossNotifier](h.lease); ok {
		return l.Lost()
	}
	return nil
}

// extendable reports whether the lease has Extend or ExtendFor.
func (h *hold) extendable() bool {
	return optional.Has[impl.Extender](h.lease) || optional.Has[impl.ExtenderFor](h.lease)
}

// extend extends the lease and reports whether that succeeded.
func (h *hold) extend(ctx context.Context, by scenarios.LockTTL) bool {
	op := h.op(history.Extend, history.Invoke)
	op.Deadline = deadlineOf(ctx, h.start)
	h.thread.note(op)
	var err error
	fixed, hasFixed := optional.As[impl.Extender](h.lease)
	if chosen, ok := optional.As[impl.ExtenderFor](h.lease); ok && (by.Given || !hasFixed) {
		err = chosen.ExtendFor(ctx, by.Of(h.lock.ttl))
	} else {
		err = fixed.Extend(ctx) // callers have checked extendable
	}
	op = outcome(h.op(history.Extend, ""), err)
	if err == nil {
		op.Until = h.refreshValidity()
	}
	h.thread.done(op)
	return err == nil
}

// release releases the lock and reports whether it did so without an error or a loss notification.
// retry, unless it is nil, gets the error of a failed first attempt and returns the result of all.
func (h *hold) release(ctx context.Context, retry func(impl.Lease, error) error) (clean bool) {
	h.askRenewal()
	op := h.op(history.Release, history.Invoke)
	if retry == nil {
		op.Deadline = deadlineOf(ctx, h.start)
	}
	h.thread.note(op)
	lostBefore := h.isLost()
	err := h.lease.Release(ctx)
	retried := retry != nil && err != nil && !errors.Is(err, impl.ErrNotHeld)
	if retried {
		err = retry(h.lease, err)
	}
	clean = err == nil && !h.isLost()
	op = outcome(h.op(history.Release, ""), err)
	op.Notified = err == nil && !clean && !lostBefore
	op.Retried = retried
	h.thread.done(op)
	return clean
}

func (h *hold) isLost() bool {
	select {
	case <-h.lost():
		return true
	default:
		return false
	}
}

// checkLateLoss records a loss notification that arrives after a clean release, where none is allowed.
func (h *hold) checkLateLoss() {
	if h.isLost() {
		h.note(history.Lost)
	}
}

// errorText returns an error as the history stores it. go-redis asks all sentinels at once, and lists their errors
// in the order in which its goroutines end, which the seed does not determine.
func errorText(err error) string {
	const noSentinel = "all sentinels specified in configuration are unreachable: "
	text := secret.Redact(err.Error())
	before, list, ok := strings.Cut(text, noSentinel)
	if !ok {
		return text
	}
	return before + noSentinel + strings.Join(slices.Sorted(strings.SplitSeq(list, "\n")), "\n")
}
