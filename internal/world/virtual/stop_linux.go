package virtual

import (
	"cmp"
	"slices"
)

// touch counts the points at which a copy could start, and stops the program at the one wanted. If it cannot be
// copied there with several processes, it may be before it starts them.
func (p *Process) touch(m *member, sharing bool) error {
	resume := func() error {
		m.waiting = false
		return child{control: m.channel}.answer(answer{now: p.now(), ahead: p.ahead()})
	}
	wanted := p.Application.StopAt
	if wanted == 0 {
		return resume()
	}
	m.waiting = true
	alone := len(p.members) == 1 && m.pid == p.pid
	isPoint := alone || p.layoutObstacle() == ""
	if isPoint {
		p.touches++
	}
	if alone {
		p.lastAlone = p.touches
	}
	isWanted := isPoint && (p.touches == wanted || sharing && wanted == FirstSharing)
	if !isWanted && !sharing {
		return resume()
	}
	if isWanted && !alone {
		obstacle, err := p.obstacle()
		if err != nil {
			return err
		}
		isWanted = obstacle == ""
	}
	if !isWanted {
		return &TooLateError{p.lastAlone}
	}
	p.kept = true
	_, err := p.flush()
	return err
}

// Original returns a program with [Application.StopAt] as an original, once it has stopped.
func (p *Process) Original() (*Original, error) {
	<-p.done
	if !p.kept {
		return nil, cmp.Or(p.failure, errGone)
	}
	o := &Original{child: p.child, Point: p.touches, ReadClock: p.readClock, CPU: p.cpuTime()}
	o.start = step{ids: p.ProcessIDs(), caught: caughtSignals(p.pid)}
	var err error
	if o.Obstacle, err = p.obstacle(); o.Obstacle == "" && err == nil {
		err = p.freezeMembers()
	}
	tree := p.detachTree(&o.start)
	switch {
	case err != nil:
		tree.close()
		return nil, err
	case o.Obstacle != "" && p.Application.Service: // it has lost its connections
		tree.close()
		o.spent = true
	case p.Application.Service:
		o.root = &checkpoint{next: []*checkpoint{{steps: slices.Clip(p.recording.steps), tree: tree, isReady: true}}}
		return o, nil
	case o.Obstacle != "":
		o.unfrozen = tree
	default:
		o.root = &checkpoint{tree: tree}
	}
	o.partialOut, o.partialErr = p.partialOut, p.partialErr
	return o, nil
}
