package adapter

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/lock/adapter/protocol"
	"github.com/holdfast-io/holdfast/internal/world/virtual"
)

// mainThread is the thread that reads the adapter's input. It makes every call unless the lock
// file declares threads or cancel.
const mainThread = 0

func (f *File) usesThreads() bool { return f.Threads || f.Cancel }

// threadOf returns the adapter's thread that acquires for the caller.
func (l *lock) threadOf(ctx context.Context) int {
	if !l.file.usesThreads() {
		return mainThread
	}
	return cluster.ThreadOf(ctx) + 1
}

// pendingCall is a call that has been sent.
type pendingCall struct {
	protocol.Call
	answer chan protocol.Answer
	// buried is a line that seems to have the answer behind other output. It is reported if no
	// proper answer comes.
	buried string
}

func (l *lock) isCalling() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(l.pending) > 0
}

// turnOf returns the semaphore of a thread.
func (l *lock) turnOf(thread int) chan struct{} {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.turns[thread] == nil {
		l.turns[thread] = make(chan struct{}, 1)
	}
	return l.turns[thread]
}

// handleLine handles a line of the adapter's standard output. Only the parser sees it unredacted.
func (l *lock) handleLine(line string) {
	if l.handleStackLine(line) {
		return
	}
	l.echo(line)
	a, ours, err := protocol.Parse(line)
	a.Text = l.file.secrets.Redact(a.Text)
	l.mu.Lock()
	defer l.mu.Unlock()
	// An answer with a wrong number is compared with the oldest call, for the error message.
	at := max(0, slices.IndexFunc(l.pending, func(c *pendingCall) bool { return c.Number == a.Number }))
	switch {
	case !ours:
		for _, c := range l.pending {
			if c.AnsweredWithin(line) {
				c.buried = line
			}
		}
		return
	case err != nil:
	case a.Word == protocol.Lost:
		if lost := l.lost[a.Lease]; lost != nil {
			lost.report()
		}
		return
	case len(l.pending) == 0:
		err = errors.New("no call was waiting for an answer")
	default:
		err = l.pending[at].Answers(a)
	}
	if err != nil {
		go l.abort(fmt.Errorf("invalid answer %.200q: %w", l.file.secrets.Redact(line), l.file.secrets.Error(err)))
		return
	}
	if l.pending[at].Verb.Acquires() && a.Word == protocol.OK { // the next line may report its loss
		l.watchLoss(a.Lease)
	}
	l.pending[at].answer <- a
	l.pending[at].buried = ""
	l.pending = slices.Delete(l.pending, at, at+1)
}

// begin sends a call. The caller must hold the thread's semaphore.
func (l *lock) begin(thread int, verb protocol.Verb, args ...string) *pendingCall {
	c := &pendingCall{Call: protocol.Call{Verb: verb, Args: args, Thread: thread}, answer: make(chan protocol.Answer, 1)}
	l.mu.Lock()
	l.number++
	c.Number = l.number
	l.pending = append(l.pending, c)
	l.mu.Unlock()
	l.send(c.String())
	return c
}

func (l *lock) send(line string) {
	if l.file.Said != nil {
		l.echoed.Store(0)
		l.file.Said(l.env.Client, "> "+l.file.secrets.Redact(line)) // it repeats the adapter's name for a lease
	}
	l.program.Send(l.stacks.preamble() + line)
}

// reply is the answer to a call, or why there will be none.
type reply struct {
	protocol.Answer
	err error
}

// await waits for the answer to a call, however long that takes.
func (l *lock) await(c *pendingCall) reply {
	select {
	case a := <-c.answer:
		if l.host.Virtual() {
			virtual.AwaitTurn(c.Thread - 1)
		}
		return reply{Answer: a}
	case <-l.over:
		l.mu.Lock()
		defer l.mu.Unlock()
		return reply{err: l.failure}
	}
}

// errBusy means that a call was never sent.
var errBusy = fmt.Errorf("%w the previous call", impl.ErrUnanswered)

// ask makes a call and waits for its answer until the context ends. It waits a moment longer if
// the library knows of that end, as a timeout or a cancellation, and so is about to return.
func (l *lock) ask(ctx context.Context, thread int, verb protocol.Verb, args ...string) (protocol.Answer, error) {
	if ctx.Err() != nil { // if both cases below were ready, select would choose at random
		return protocol.Answer{}, errBusy
	}
	turn := l.turnOf(thread)
	select {
	case turn <- struct{}{}:
	case <-ctx.Done():
		return protocol.Answer{}, errBusy
	}
	c, got, gone := l.begin(thread, verb, args...), make(chan reply), make(chan struct{})
	go func() { // ends with the answer, or with the adapter
		defer func() { <-turn }()
		r := l.await(c)
		select {
		case got <- r:
		case <-gone:
			if verb.Acquires() && r.Word == protocol.OK {
				// The caller has stopped waiting. A user of the library would see the grant and release it.
				l.await(l.begin(thread, protocol.Release, r.Lease))
			}
		}
	}()
	select {
	case r := <-got:
		return r.Answer, r.err
	case <-ctx.Done():
	}
	timedOut := errors.Is(ctx.Err(), context.DeadlineExceeded)
	if !timedOut && l.file.Cancel {
		l.send(c.Cancellation())
	}
	if timedOut || l.file.Cancel {
		late := time.NewTimer(l.env.TTL / 10)
		defer late.Stop()
		select {
		case r := <-got:
			return r.Answer, r.err
		case <-late.C:
		}
	}
	close(gone)
	return protocol.Answer{}, l.unanswered(c, ctx.Err())
}

// unanswered returns the error of a call whose caller has stopped waiting.
func (l *lock) unanswered(c *pendingCall, why error) error {
	l.mu.Lock()
	buried := l.file.secrets.Redact(c.buried)
	l.mu.Unlock()
	if buried == "" {
		return fmt.Errorf("%w %s: %w", impl.ErrUnanswered, c.Verb, why)
	}
	err := fmt.Errorf("invalid answer %.200q: an answer must start its line; end earlier output with a newline, or write it to standard error", buried)
	l.abort(err)
	return err
}
