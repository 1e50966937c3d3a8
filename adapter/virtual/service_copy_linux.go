package virtual

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"syscall"

	proc "github.com/holdfast-io/holdfast/internal/system/child"
)

// frozenService is the original of a service. library/service.c is the other end.
type frozenService struct {
	// members are in the order of their start, so that parents precede their children.
	members []*member
	steps   []startupStep
	// group is the process group of the latest copy.
	group int
}

// freezeService makes each process an original, or sets the obstacle.
func (o *Original) freezeService() (err error) {
	members := o.service.members
	if members[0].pid != o.child.pid || len(members) > maxServiceProcesses {
		o.Obstacle = "it runs in the background, or has too many processes"
		return nil
	}
	for _, m := range members {
		if group, _ := syscall.Getpgid(m.pid); !m.waiting || group != o.child.pid {
			o.Obstacle = "one of its processes has a group of its own, or does not run in virtual time"
			return nil
		}
		if o.Obstacle, err = freeze(m.channel); o.Obstacle != "" || err != nil {
			return err
		}
	}
	return nil
}

// copyService makes p a copy of all processes of its original.
func (p *Process) copyService() (err error) {
	original := p.From.service
	if p.From.spent || p.From.Obstacle != "" {
		return errGone
	}
	p.replayed, p.replayedIDs = replayedSockets{}, original.steps[0].ids
	if err = p.replayed.create(original.steps); err == nil {
		p.child, err = startChild(p.copyMembers)
	}
	if err != nil {
		p.replayed.close()
		killMembers(p.members)
		p.From.Close()
		releaseMembers(p.members)
		return fmt.Errorf("copy the service: %w", err)
	}
	return nil
}

// copyMembers returns the ID of the first process.
func (p *Process) copyMembers(streams [socketCount]int) (group int, err error) {
	shared := descriptorPool{byKey: map[int64]int{}}
	defer func() { closeAll(shared.owned) }()
	for i, fd := range streams {
		shared.byKey[p.From.child.numbers[i]] = fd
	}
	for number, s := range p.replayed {
		shared.byKey[number] = s.far
	}
	for _, original := range p.From.service.members {
		pid, err := requestCopy(original.channel, binary.NativeEndian.AppendUint64(nil, uint64(group)), nil)
		if err != nil {
			return 0, err
		}
		if group == 0 {
			group, p.From.service.group = pid, pid
		}
		m := &member{pid: pid, id: original.id, parent: original.parent, channel: -1, untie: func() {}} // it dies with its parent
		p.members = append(p.members, m)
		if err := shared.serve(m); err != nil {
			return 0, err
		}
		p.notifyParent(m, -1)
	}
	return group, nil
}

// descriptorPool has the descriptors that the processes of one copy may share.
type descriptorPool struct {
	byKey map[int64]int
	owned []int
}

// serve answers a new copy until it has its descriptors and waits.
func (d *descriptorPool) serve(m *member) (err error) {
	for m.channel < 0 {
		if s := state(m.pid); s == 'Z' || s == 0 {
			return errClosed
		}
		if m.channel, err = accept(m.pid, acceptInterval); err != nil {
			return err
		}
	}
	w := watchdog{pid: m.pid, busy: func() {}, application: true}
	for !m.waiting {
		q, fd, err := receiveQuestion(m.channel, &w)
		if err != nil {
			return errors.New("a descriptor cannot be recreated")
		}
		switch q.what {
		case questionWait:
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
func (p *Process) notifyParent(m *member, status int) {
	i := slices.IndexFunc(p.members, func(parent *member) bool { return parent.id == m.parent && parent.waiting })
	if i < 0 {
		return
	}
	channel := p.members[i].channel
	if (child{control: channel}).answer(answer{order: orderChild, seed: int64(m.id), signal: int64(status)}) == nil {
		_, _ = receiveNumber(channel) // it waits again; if it has exited, its next turn shows that
	}
}

// notifyExit is called when a process has exited, and has not been reaped.
func (p *Process) notifyExit(m *member) {
	if m.id != m.pid {
		stat, _ := proc.TaskOf(m.pid).Stat()
		p.notifyParent(m, max(stat.WaitStatus, 0))
	}
}
