package virtual

import (
	"cmp"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// recording has the steps of a startup since its latest checkpoint.
type recording struct {
	base  *checkpoint
	steps []step
	// next is the step in progress.
	next step
	// began is the program's clock at the beginning of the recording.
	began int64
	// stepCPU is the CPU time of the processes before the latest step.
	stepCPU time.Duration
	// willShare is set if the program uses data or shared memory after this wait.
	willShare bool
	// skipped are the data files that a replay need not use, and neededFile is the first other data file, or "".
	skipped    skippedFiles
	neededFile string
	// hasConnected is set once the program has been seen with a connection.
	hasConnected bool
	// sent counts the bytes of the requests in the steps.
	sent int
}

const (
	// maxRecordedSteps and maxRecordedBytes bound the memory of a recording.
	maxRecordedSteps, maxRecordedBytes = 50_000, 8 << 20
	// A program that is no service does not show when it is ready. It gets a checkpoint after each step that looks
	// like the loading of code, if enough time is saved, during the first virtual seconds.
	loadingCPU, worthwhileCPU, startupTime = 20 * time.Millisecond, 100 * time.Millisecond, 10 * time.Second
)

// These are reasons for [Checkpoints.Repeats].
const (
	repeatsAfterCall  = "it connects to its own port, or signals itself, before it is ready"
	repeatsAfterLimit = "its startup waits too often to be recorded"
	repeatsAfterBytes = "its startup sends too much data to be recorded"
	repeatsAfterReply = "a reply during its startup differs between runs, such as a database's time, " +
		"or a login with a password that the URL of --real lacks"
)

func (r *recording) noteFile(path string, maySkip func(string) bool) {
	if r.skipped == nil {
		r.skipped = skippedFiles{}
	}
	if !filepath.IsAbs(path) || !maySkip(path) || !r.skipped.add(path) {
		r.neededFile = cmp.Or(r.neededFile, path)
	}
}

// EndStartup reports that a service is ready. It gets a checkpoint there, or stops if it has [Application.StopAt].
func (p *Process) EndStartup() {
	p.startupEnded.Store(true)
	p.notify()
}

// stopsWhenReady reports whether the program is a service that is to become an original.
func (p *Process) stopsWhenReady() bool {
	return p.Application != nil && p.Application.Service && p.Application.StopAt != 0
}

// record changes the recording, if there is one.
func (p *Process) record(change func(*recording)) {
	if p.recording != nil {
		change(p.recording)
	}
}

// beginRecording is called when a run has got its processes from a checkpoint.
func (p *Process) beginRecording(base *checkpoint) {
	if p.Application.Checkpoints == nil || p.options.DelaysRequests || base.isReady {
		return
	}
	if p.isCalled() {
		base.repeats = cmp.Or(base.repeats, repeatsAfterCall)
	} else if base.attempts < maxAttempts {
		base.attempts++
		p.recording = &recording{base: base, next: step{input: p.inputDigest()}, began: p.now()}
	} else {
		base.repeats = cmp.Or(base.repeats, repeatsAfterReply)
	}
	if base.repeats != "" {
		p.options.Repeats(base.repeats)
	}
}

// endRecording ends the recording before the program is ready.
func (p *Process) endRecording(reason string) {
	p.recording.base.repeats = reason
	p.recording = nil
	p.options.Repeats(reason)
}

// awaitRecorded is await during a recording.
func (p *Process) awaitRecorded(until int64) error {
	r := p.recording
	isOld := !p.Application.Service && (p.now()-r.began > int64(startupTime) || p.bypassed)
	switch {
	case r.neededFile != "":
		p.endRecording("it uses " + r.neededFile + " before it is ready")
		return p.await(until)
	case r.sent > maxRecordedBytes:
		p.endRecording(repeatsAfterBytes)
		return p.await(until)
	case isOld || p.options.Disturbed():
		p.recording = nil
		return p.await(until)
	}
	if err := p.finishStep(until); err != nil {
		return err
	}
	if ok, err := p.awaitInput(until); !ok {
		return err
	}
	if err := p.considerCheckpoint(); err != nil || p.kept {
		return err
	}
	if p.recording != nil {
		p.recording.next = step{input: p.inputDigest()}
	}
	return p.deliver()
}

// finishStep records what the program has done since it last waited.
func (p *Process) finishStep(until int64) error {
	if _, err := p.collectOutput(); err != nil {
		return err
	}
	s := p.recording.next
	s.out, s.errs, s.files = slices.Clone(p.outBuf), slices.Clone(p.errBuf), p.files
	s.ids, s.caught, s.until = p.ProcessIDs(), caughtSignals(p.pid), until
	for _, c := range p.openConns() {
		shutDown, err := c.collect()
		if err != nil {
			return err
		}
		p.recording.sent += len(c.out)
		s.conns = append(s.conns, connState{
			id: c.id, number: c.number, addr: c.addr, location: c.location, options: c.keepalive.options,
			out: slices.Clone(c.out), shutDown: shutDown, closed: isHungUp(c.fd), record: c.record,
		})
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, l := range p.ports {
		s.ports = append(s.ports, portState{l, isHungUp(l.fd)})
	}
	p.recording.steps = append(p.recording.steps, s)
	return nil
}

// isCalled reports whether a connection or a signal is about to be delivered, which no replay could repeat.
func (p *Process) isCalled() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.incoming)+len(p.signals) > 0
}

// considerCheckpoint is called at the end of a wait, before the program gets its input.
func (p *Process) considerCheckpoint() error {
	r, isReady, isCalled := p.recording, p.startupEnded.Load(), p.isCalled()
	isLast := isReady || isCalled || len(r.steps) == maxRecordedSteps
	if p.stopsWhenReady() {
		p.kept = isLast || r.willShare || len(r.steps) == p.Application.StopAt
		return nil
	}
	isSplit := len(r.steps) == r.base.splitAt
	isWanted := p.wantsCheckpoint() || isSplit || isLast && p.Application.Service
	obstacle, err := "", error(nil)
	if isWanted && (r.base.depth < maxDepth || isReady) {
		obstacle, err = p.makeCheckpoint(isReady, isSplit)
	}
	switch {
	case err != nil:
		return err
	case isLast && obstacle != "":
		p.endRecording(obstacle)
	case isReady:
		p.recording = nil
	case isCalled:
		p.endRecording(repeatsAfterCall)
	case isLast:
		p.endRecording(repeatsAfterLimit)
	}
	return nil
}

// wantsCheckpoint reports whether the latest step is worth a checkpoint although the startup goes on.
func (p *Process) wantsCheckpoint() bool {
	r := p.recording
	if p.Application.Service { // what follows either of these may differ between runs
		connects := r.base.tree == nil && !r.hasConnected && len(r.steps[len(r.steps)-1].conns) > 0
		isWanted := connects || r.willShare
		r.hasConnected, r.willShare = r.hasConnected || connects, false
		return isWanted
	}
	before := r.stepCPU
	r.stepCPU = p.cpuTime()
	return r.stepCPU-before >= loadingCPU && r.stepCPU >= worthwhileCPU
}

// cpuTime returns the CPU time of the running processes. That of a copy begins at 0.
func (p *Process) cpuTime() (sum time.Duration) {
	for _, m := range p.members {
		const scheduledTime = 2 // see clock_getcpuclockid(3)
		var t unix.Timespec
		_ = unix.ClockGettime(int32(^m.pid<<3|scheduledTime), &t) // it may have been killed
		sum += time.Duration(t.Nano())
	}
	return sum
}

// makeCheckpoint freezes the processes unless they have an obstacle, and goes on with a copy.
func (p *Process) makeCheckpoint(isReady, isSplit bool) (obstacle string, err error) {
	r := p.recording
	if path := r.skipped.changed(); path != "" {
		return "it changes " + path + " before it is ready", nil
	}
	if obstacle, err = p.obstacle(); obstacle != "" || err != nil {
		return obstacle, err
	}
	c := &checkpoint{steps: r.steps, skipped: r.skipped, depth: r.base.depth + 1, isReady: isReady}
	if c.saved, err = p.options.Save(); err != nil {
		return err.Error(), nil
	}
	if err := p.freezeMembers(); err != nil {
		r.base.giveUp(err.Error())
		return "", &TooLateError{}
	}
	last := &r.steps[len(r.steps)-1]
	c.tree = p.detachTree(last)
	r.base.add(c)
	if isSplit {
		r.base.splitAt, c.repeats = 0, repeatsAfterReply
		p.options.Repeats(c.repeats)
	}
	ends := farEnds{}
	defer ends.close()
	if err := p.renewSockets(last, ends); err != nil {
		return "", err
	}
	c.attempts++
	p.recording = &recording{base: c, began: r.began}
	return "", p.continueFrom(c, ends)
}

// renewSockets replaces the sockets that lead to frozen processes.
func (p *Process) renewSockets(s *step, ends farEnds) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	renew := func(id, fd int) error {
		near, far, err := socketPair()
		if err != nil {
			return err
		}
		defer syscall.Close(near)
		ends[id] = far
		return unix.Dup3(near, fd, unix.O_CLOEXEC)
	}
	for _, state := range s.conns {
		c := p.connByID(state.id)
		if c == nil {
			continue
		}
		if err := renew(c.id, c.fd); err != nil {
			return err
		}
		c.number = socketNumber(ends[c.id])
		if c.filler > 0 {
			c.filler = fill(ends[c.id])
		}
		ends.shutDown(c.id, state.shutDown, state.closed)
	}
	for i := range p.ports {
		l := &p.ports[i]
		closed := isHungUp(l.fd)
		if err := renew(l.id, l.fd); err != nil {
			return err
		}
		l.number = socketNumber(ends[l.id])
		ends.shutDown(l.id, false, closed)
	}
	return nil
}
