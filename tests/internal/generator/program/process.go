package program

import (
	"fmt"
	"maps"
	"sync/atomic"
	"time"
)

// Process is one running copy of a program, or its setup or check.
type Process struct {
	Spec
	// Worker counts the copies from 1.
	Worker int
	// Random is the source of tokens.
	Random func() uint64
	// Stopping reports whether the process was asked to shut down.
	Stopping func() bool
	// Observe may be nil, and so may Print, which prints a line of the log.
	Observe func(Event)
	Print   func(line string)

	ended atomic.Bool
}

type thread struct {
	*Process
	Host
	lock lock
	ttl  time.Duration
	vars Vars
	// cargo travels with the next request. prefetched has the replies to the reads that came with the acquire.
	cargo      *cargo
	prefetched []string
}

func (p *Process) newThread(h Host) *thread {
	key := p.Name
	if p.Bug == ownKey {
		key = fmt.Sprint(key, ":", p.Worker)
	}
	return &thread{Process: p, Host: h, lock: lockOf(p.Spec), ttl: p.TTL(), vars: Vars{
		"$key": key, "$key2": key + ownerSuffix, "$keytime": key + timeSuffix, "$holders": key + holderInfix + "*",
		"$ttl": millis(p.TTL()), "$seconds": decimal(int64(p.TTL() / time.Second)),
		"$keya": "account:main", "$keyb": "account:savings", "$keyall": "accounts", "$keylog": "journal",
		"$keysent": "report:sent", "$keydone": "done:orders", "$keyqueue": "queue:orders",
	}}
}

func (t *thread) spawn(f func(*thread)) {
	child := *t
	child.vars = maps.Clone(t.vars)
	t.Go(func(h Host) {
		child.Host = h
		f(&child)
	})
}

func (t *thread) newToken() string { return fmt.Sprintf("%016x%016x", t.Random(), t.Random()) }

func (t *thread) report(kind EventKind) {
	if t.Observe == nil {
		return
	}
	e := Event{Kind: kind, Key: t.vars["$key"], Token: t.vars["$token"]}
	switch {
	case t.lock.endsWithSession, t.Bug == noExpiry:
	case t.lock.usesClientClock:
		e.Deadline = time.UnixMilli(Number(t.vars["$end"]))
	default:
		e.TTL = t.ttl
	}
	t.Observe(e)
}

// Start starts the background threads of the process, which run until stop is called.
func (p *Process) Start(h Host) (stop func()) {
	t := p.newThread(h)
	t.logStartup()
	t.makeNoise(atStart)
	return func() { p.ended.Store(true) }
}

// Handle does the work for one request to a service.
func (p *Process) Handle(h Host) error {
	_, err := p.newThread(h).round()
	return err
}

// Run is the whole life of a process. A service handles one request.
func (p *Process) Run(h Host) error {
	defer p.Start(h)()
	if !p.Loops() {
		return p.Handle(h)
	}
	for t := p.newThread(h); !p.Stopping(); t.Sleep(t.ttl * 9 / 10) {
		if p.Life == Consumer {
			t.consume()
		} else {
			_, _ = t.round() // the next round tries again
		}
	}
	return nil
}

// consume handles the next message, if there is one, and puts it back unless it is done. A crash may lose the
// message, which the invariant allows.
func (t *thread) consume() {
	t.vars["$message"] = t.bestEffort("LPOP $keyqueue")
	if t.vars["$message"] == "" {
		return
	}
	// After an error the writes may have been made. Serial runs count the messages, so they would notice a second time.
	isDone, err := t.round()
	isAtMostOnce := t.Invariant != Check && t.Accumulates()
	if mayBeDone := isDone || (err != nil && isAtMostOnce); !mayBeDone {
		t.bestEffort("RPUSH $keyqueue $message")
	}
}

// markers has the values of the dimension "marker": the command that sets a key after the work. The key saves later
// workers the lock, but correctness does not depend on it.
var markers = map[string]func(ttl time.Duration) string{
	"permanent": func(time.Duration) string { return "SET $keydone 1" },
	"expiring":  func(ttl time.Duration) string { return "SET $keydone $now PX " + millis(3*ttl) },
	"exclusive": func(ttl time.Duration) string { return "SET $keydone $token NX PX " + millis(3*ttl) },
}

// round is one attempt at the work, with its noise.
func (t *thread) round() (isDone bool, err error) {
	t.prefetched = nil
	logEnd := t.logRequest()
	defer func() { logEnd(err) }()
	t.makeNoise(beforeLock)
	defer t.makeNoise(afterLock)
	if t.Marker != None && t.bestEffort("EXISTS $keydone") == "1" {
		return true, nil
	}
	var read balances
	if t.Bug == staleRead {
		if read, err = t.read(); err != nil {
			return false, err
		}
	}
	h, err := t.acquire()
	switch {
	case h != nil:
		defer t.release(h)
	case err != nil && t.Bug == failOpen, err == nil && t.Bug == workOnTimeout:
	case err == nil && t.Bug == releaseOnRefusal:
		t.remove()
		return false, nil
	default:
		return false, err
	}
	if h != nil && t.Renew == "watchdog" {
		t.spawn(func(t *thread) { t.keepRenewing(h) })
	}
	t.makeNoise(insideLock)
	if t.Bug != staleRead && t.Bug != unmarked {
		if read, err = t.read(); err != nil {
			return false, err
		}
	}
	return t.update(h, read)
}

// update does the work that the data calls for. h is nil if a bug lets the thread work without the lock.
func (t *thread) update(h *hold, read balances) (isDone bool, err error) {
	writes := t.decide(read)
	if len(writes) == 0 {
		return true, nil
	}
	if mayWrite, err := t.spendWorkTime(h); !mayWrite {
		return false, err
	}
	if t.Bug == earlyRelease {
		t.release(h)
	}
	err = t.finish(h, writes)
	if h == nil || !t.writesWithRelease() {
		t.report(Wrote)
	}
	if err == nil && t.Marker != None && !t.hasLost(h) {
		t.bestEffort(markers[t.Marker](t.ttl))
	}
	return err == nil, err
}

func (t *thread) spendWorkTime(h *hold) (mayWrite bool, err error) {
	stretch := t.ttl * 2 / 5
	for left := t.WorkTime(); left > 0; left -= stretch {
		t.Sleep(min(left, stretch))
		if h != nil && t.Renew == "inline" {
			if isHeld, err := t.renew(h); !isHeld {
				return false, err
			}
		}
	}
	if h != nil && t.verifies() {
		t.recall(h)
		isHeld, err := t.atomically(t.lock.owns)
		if err != nil {
			return false, err
		}
		if !isHeld {
			t.report(Warned)
			h.isLost.Store(true)
		}
	}
	return !t.hasLost(h), nil
}
