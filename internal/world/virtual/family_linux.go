package virtual

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"syscall"
	"time"

	proc "github.com/holdfast-io/holdfast/internal/system/child"
)

// family is the state of an application's processes. One of them runs at a time.
type family struct {
	members []*member
	signals []syscall.Signal // for the first process; guarded by the mutex of the Process
	inherited
	// touches counts the points at which a copy could start.
	touches int
	// lastAlone is the latest of those at which the application had one process.
	lastAlone    int
	fileLocation string
	files        []fileRequest
	partialErr   []byte
	// temporaryFiles are removed when the processes have ended.
	temporaryFiles temporaryFiles
}

// inherited is the state that a copy takes over from its original.
type inherited struct {
	// images counts the forks and execs so far; each gets its own seed.
	images         int64
	ephemeralPorts int64
	names, sockets []string
	// lastID is that of the newest connection or port.
	lastID int
	// turns counts the turns since all processes last waited.
	turns int
	// formerPIDs are the process IDs of the first process's originals.
	formerPIDs          []int
	bypassed, readClock bool
}

func (i inherited) clone() inherited {
	i.names, i.sockets, i.formerPIDs = slices.Clone(i.names), slices.Clone(i.sockets), slices.Clone(i.formerPIDs)
	return i
}

// fileRequest has the arguments of [Application.File].
type fileRequest struct {
	access         Access
	path, location string
}

// startFamily starts an application, unless that is to be replayed.
func (p *Process) startFamily() error {
	p.options = p.Application.Checkpoints.withDefaults()
	from := p.From
	switch {
	case from == nil:
		return p.spawnFamily()
	case from.spent:
		return errGone
	case from.unfrozen != nil:
		from.spent, p.inherited = true, from.unfrozen.inherited
		p.attachTree(from.unfrozen.child, from.unfrozen.members)
	default:
		p.child, p.standIn = noChild, &from.start
	}
	p.partialOut, p.partialErr = slices.Clone(from.partialOut), slices.Clone(from.partialErr)
	return nil
}

// spawnFamily starts the first process, which connects by itself.
func (p *Process) spawnFamily() error {
	files, err := library()
	if err != nil {
		return err
	}
	proc.Starts.Add(1)
	first, err := startChild(func(far [socketCount]int) (int, error) { return p.spawn(files, far) })
	if err != nil {
		return err
	}
	_ = syscall.Close(first.control)
	first.control = -1
	p.attachTree(first, []*member{{pid: first.pid, id: first.pid, channel: -1, untie: func() {}}})
	return nil
}

// supervise runs an application until all of its processes have exited, or it is closed or kept.
func (p *Process) supervise() error {
	if p.Application.Service { // a replay begins at once, and its callbacks may need what Start returns
		time.Sleep(time.Nanosecond)
	}
	if p.standIn != nil {
		if err := p.replay(); err != nil || p.ctx.Err() != nil {
			return err
		}
	} else if p.stopsWhenReady() {
		p.recording = &recording{base: &checkpoint{}, next: step{input: p.inputDigest()}}
	}
	w := watchdog{stderr: p.stderr, busy: p.Host.Busy, stopped: p.Stopped, application: true, unblock: p.unblock}
	w.cpuLimit = p.Application.CPULimit
	for {
		if err := p.settle(&w); err != nil || p.kept || p.ctx.Err() != nil {
			return err
		}
		if len(p.members) == 0 {
			return p.exited()
		}
		await := p.await
		if p.recording != nil {
			await = p.awaitRecorded
		}
		first := slices.MinFunc(p.members, func(a, b *member) int { return cmp.Compare(a.until, b.until) })
		if err := await(first.until); err != nil || p.kept || p.ctx.Err() != nil {
			return err
		}
	}
}

// settle gives turns until all processes are idle, because one may unblock any other.
func (p *Process) settle(w *watchdog) error {
	for idle := 0; idle < len(p.members); p.turns++ {
		m := p.members[p.turns%len(p.members)]
		proc.HandOvers.Add(1)
		ran, err := p.turn(m, w)
		if err != nil || p.kept || p.ctx.Err() != nil {
			return err
		}
		idle++
		if ran {
			idle = 0
		}
		if ran && m.waiting && len(m.signals) == 0 {
			idle = 1
		}
	}
	p.turns = 0
	return nil
}

func (p *Process) exited() error {
	if _, err := p.flush(); err != nil {
		return err
	}
	if len(p.partialOut) > 0 {
		p.Line(string(p.partialOut))
	}
	if len(p.partialErr) > 0 {
		p.Application.ErrorLine(string(p.partialErr))
	}
	status, signal := exitStatus(p.pid)
	if signal != 0 {
		status = 128 + int(signal)
	}
	return &ExitError{Status: status, Bypassed: p.bypassed}
}

// turn lets a process run until it waits or exits, and reports whether it did anything.
func (p *Process) turn(m *member, w *watchdog) (ran bool, err error) {
	w.pid = m.pid
	if m.waiting {
		a := answer{now: p.now(), ahead: p.ahead()}
		p.mu.Lock()
		if m.pid == p.pid {
			m.signals, p.signals = append(m.signals, p.signals...), nil
		}
		p.mu.Unlock()
		if len(m.signals) > 0 {
			a.signal, m.signals = int64(m.signals[0]), m.signals[1:]
		}
		m.waiting, ran = false, a.signal != 0
		if err := (child{control: m.channel}).answer(a); err != nil {
			return false, err
		}
	}
	for !m.waiting && !p.kept && p.ctx.Err() == nil {
		if m.channel < 0 {
			if connected, err := p.awaitConnection(m, w); !connected {
				return true, err
			}
		}
		q, fd, err := receiveQuestion(m.channel, w)
		if errors.Is(err, errClosed) {
			m.disconnect()
			ran = true
			continue
		}
		if errors.Is(err, ErrBusy) {
			err = locateBusy(m, err)
		}
		if err == nil {
			err = p.serve(m, q, fd)
		}
		if err != nil {
			return false, err
		}
		ran = ran || q.what != questionWait || q.b != 0
	}
	return ran, nil
}

// serve handles one question of a process.
func (p *Process) serve(m *member, q question, fd int) error {
	reply := child{control: m.channel}.answer
	switch q.what {
	case questionHello:
		p.images++
		return reply(answer{now: p.now(), ahead: p.ahead(), seed: p.Seed<<20 + p.images})
	case questionWait:
		m.waiting, m.until = true, q.a
	case questionConnect:
		p.connect(q, fd)
		p.nameConnection(q)
	case questionOption:
		p.setOption(q)
	case questionFull:
		return p.makeRoom()
	case questionUnsupported:
		return unableApplication(features[q.a])
	case questionSpawned:
		p.mu.Lock()
		p.members = append(p.members, &member{pid: int(q.a), id: int(q.a), parent: m.id, channel: -1, untie: proc.TieProcess(int(q.a))})
		p.mu.Unlock()
	case questionListens:
		p.lastID++
		p.listen(port{id: p.lastID, fd: fd, port: int(q.a), number: q.b})
	case questionWillShare:
		p.record(func(r *recording) { r.willShare = true })
	case questionReadsClock:
		p.readClock = true
	case questionSeeksProcess:
		if p.Application.Seeks != nil && p.Application.Seeks(int(q.a)) {
			p.recording = nil
		}
	case questionHasWaited:
		if p.Application.Waited != nil {
			p.Application.Waited(q.a, time.Duration(q.b))
		}
	case questionExiting:
		m.exiting = true
	case questionGoRun:
		return p.goRun(m)
	case questionExamined:
		p.record(func(r *recording) { r.next.examined = true })
		if p.Application.Examined != nil {
			p.Application.Examined()
		}
	case questionTouch:
		return p.touch(m, q.a == touchBySharing)
	default:
		return p.serveText(m, q)
	}
	return nil
}

// serveText handles the questions that are followed by a text.
func (p *Process) serveText(m *member, q question) error {
	text, value := m.readText(q), int64(0)
	switch q.what {
	case questionLocation:
		p.setLocation(q.a, text)
		return nil
	case questionUsesData:
		p.record(func(r *recording) { r.noteFile(text, p.options.SkipsFile) })
		return nil
	case questionFileAccess:
		p.files = append(p.files, fileRequest{Access(q.a), text, p.fileLocation})
		p.fileLocation = ""
		return nil
	case questionIsLog:
		if p.Application.IsLog != nil && p.Application.IsLog(Way(q.a), text) {
			value = 1
		}
	case questionKnowsWait:
		if p.Application.KnowsWait != nil && p.Application.KnowsWait(q.a) {
			value, p.recording = 1, nil
		}
	case questionTemporaryFile:
		p.noteTemporary(text, q.a != 0)
	case questionNextPort:
		p.ephemeralPorts++
		value = p.ephemeralPorts
	case questionSignal:
		value = p.signalMembers(m, int(q.a>>8), syscall.Signal(q.a&0xff))
	case questionLocalSocket:
		if q.a != 0 {
			p.sockets = append(p.sockets, text)
		}
		if slices.Contains(p.sockets, text) {
			value = 1
		} else {
			p.record(func(r *recording) { r.next.refused = append(r.next.refused, text) })
			p.Application.Refused(text)
		}
	case questionHostName:
		if !slices.Contains(p.names, text) {
			p.names = append(p.names, text)
		}
		value = namedHosts + int64(slices.Index(p.names, text))
	}
	m.reply(value, "")
	return nil
}

// namedHosts is 127.0.78.1, the address of the first host name that a program looks up.
const namedHosts = 0x7f004e01

// nameConnection replaces the address of the newest connection with the name that it stands for.
func (p *Process) nameConnection(q question) {
	if i := q.a>>16 - namedHosts; i >= 0 && i < int64(len(p.names)) {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.conns[len(p.conns)-1].addr = fmt.Sprintf("%s:%d", p.names[i], q.a&0xffff)
	}
}

func (p *Process) setLocation(number int64, text string) {
	if number < 0 {
		p.fileLocation = text
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, c := range slices.Backward(p.conns) {
		if c.number == number {
			c.location = strings.TrimPrefix(c.location+"\n"+text, "\n")
			return
		}
	}
}

// reportFiles passes on the accesses to data files since the last wait.
func (p *Process) reportFiles() {
	files := p.files
	p.files = nil
	for _, f := range files {
		p.Application.File(f.access, f.path, f.location)
	}
}

func unableApplication(reason string) error { return fmt.Errorf("%w: %s", ErrUnable, reason) }
