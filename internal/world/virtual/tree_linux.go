package virtual

import (
	"encoding/binary"
	"errors"
	"slices"
	"syscall"

	proc "github.com/holdfast-io/holdfast/internal/system/child"
)

// frozenTree has the processes of an application at a checkpoint. library/tree.c is the other end.
type frozenTree struct {
	child child
	// members are in the order of their start, so that parents precede their children.
	members []*member
	inherited
	// group is the process group of the latest copy.
	group int
}

// layoutObstacle returns why the processes cannot be frozen, as far as that shows without asking them.
func (p *Process) layoutObstacle() string {
	if p.members[0].pid != p.pid || len(p.members) > maxServiceProcesses {
		return "it runs in the background, or has too many processes"
	}
	for _, m := range p.members {
		if group, _ := syscall.Getpgid(m.pid); !m.waiting || group != p.pid {
			return "one of its processes has a group of its own, or does not run in virtual time"
		}
		if len(m.signals) > 0 {
			return obstacles[obstacleOfSignal]
		}
	}
	return ""
}

// obstacle returns why the processes cannot be frozen, or "". It leaves them as they are.
func (p *Process) obstacle() (string, error) {
	if obstacle := p.layoutObstacle(); obstacle != "" {
		return obstacle, nil
	}
	for _, m := range p.members {
		obstacle, err := p.askObstacle(m.channel, p.orderFor(m, orderProbe))
		if err == nil {
			_, err = receiveNumber(m.channel) // it repeats its question
		}
		if obstacle != "" || err != nil {
			return obstacle, err
		}
	}
	return "", nil
}

func (p *Process) orderFor(m *member, order int64) answer {
	a := answer{order: order}
	if slices.ContainsFunc(p.members, func(o *member) bool { return o.parent == m.id }) {
		a.seed = 1
	}
	return a
}

// freezeMembers makes each process an original. They must have no obstacle.
func (p *Process) freezeMembers() error {
	for _, m := range p.members {
		if obstacle, err := p.askObstacle(m.channel, p.orderFor(m, orderKeep)); err != nil {
			return err
		} else if obstacle != "" {
			return errors.New(obstacle)
		}
	}
	return nil
}

// detachTree leaves p without processes.
func (p *Process) detachTree(standIn *step) *frozenTree {
	p.mu.Lock()
	defer p.mu.Unlock()
	t := &frozenTree{child: p.child, members: p.members, inherited: p.inherited}
	p.child, p.members, p.standIn = noChild, nil, standIn
	return t
}

// attachTree gives p processes.
func (p *Process) attachTree(first child, members []*member) {
	_ = syscall.Shutdown(first.in, syscall.SHUT_WR)
	p.mu.Lock()
	defer p.mu.Unlock()
	p.child, p.members, p.standIn = first, members, nil
}

// close kills the processes, and with them their copies.
func (t *frozenTree) close() {
	endFamily(t.child, t.members)
	for t.group != 0 { // the latest copy's processes have been left to this one
		if pid, _ := syscall.Wait4(-t.group, nil, syscall.WNOHANG, nil); pid <= 0 {
			break
		}
	}
}

// copy returns a copy of all processes. It gets the sockets that replace those with the given numbers.
func (t *frozenTree) copy(sockets map[int64]int) (first child, members []*member, err error) {
	first, err = startChild(func(streams [socketCount]int) (int, error) {
		shared := descriptorPool{byKey: sockets}
		defer func() { closeAll(shared.owned) }()
		for i, fd := range streams {
			shared.byKey[t.child.numbers[i]] = fd
		}
		members, err = t.copyMembers(&shared)
		return t.group, err
	})
	if err != nil {
		killMembers(members)
		releaseMembers(members)
	}
	return first, members, err
}

// copyMembers returns the processes that it has made, also after an error.
func (t *frozenTree) copyMembers(shared *descriptorPool) (members []*member, err error) {
	group := 0
	for _, original := range t.members {
		pid, err := requestCopy(original.channel, binary.NativeEndian.AppendUint64(nil, uint64(group)), nil)
		if err != nil {
			return members, err
		}
		if group == 0 {
			group, t.group = pid, pid
		}
		untie := func() {} // it dies with its parent
		m := &member{pid: pid, id: original.id, parent: original.parent, channel: -1, untie: untie}
		members = append(members, m)
		if err := shared.serve(m); err != nil {
			return members, err
		}
		notifyParent(members, m, -1)
	}
	return members, nil
}

// descriptorPool has the descriptors that the processes of one copy may share.
type descriptorPool struct {
	byKey map[int64]int
	owned []int
}

// serve answers a new copy until it has its descriptors, and repeats the question of its original.
func (d *descriptorPool) serve(m *member) (err error) {
	for m.channel < 0 {
		if m.channel, err = accept(m.pid, acceptInterval); err != nil {
			return err
		}
		if m.channel < 0 && hasExited(m.pid) {
			return errClosed
		}
	}
	w := watchdog{pid: m.pid, busy: func() {}, application: true}
	for !m.waiting {
		q, fd, err := receiveQuestion(m.channel, &w)
		if err != nil {
			return errors.New("a descriptor cannot be recreated")
		}
		switch q.what {
		case questionWait, questionTouch:
			m.waiting, m.until = true, q.a
		case questionLend:
			d.byKey[q.a], d.owned = fd, append(d.owned, fd)
		case questionBorrow:
			if known, ok := d.byKey[q.a]; ok {
				fd = known
			}
			sendDescriptor(m.channel, fd)
		}
	}
	return nil
}

// notifyParent reports to the parent of a copied process that it runs, or with a wait status that
// it has exited. The kernel does not know that the two are related.
func notifyParent(members []*member, m *member, status int) {
	i := slices.IndexFunc(members, func(parent *member) bool { return parent.id == m.parent && parent.waiting })
	if i < 0 {
		return
	}
	channel := members[i].channel
	if (child{control: channel}).answer(answer{order: orderChild, seed: int64(m.id), signal: int64(status)}) == nil {
		_, _ = receiveNumber(channel) // it waits again; if it has exited, its next turn shows that
	}
}

// notifyExit is called when a process has exited, and has not been reaped.
func (p *Process) notifyExit(m *member) {
	if m.id != m.pid {
		stat, _ := proc.TaskOf(m.pid).Stat()
		notifyParent(p.members, m, max(stat.WaitStatus, 0))
	}
}
