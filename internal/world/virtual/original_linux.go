package virtual

import (
	"cmp"
	"errors"
	"fmt"
	"syscall"
	"time"
)

// Original is a started program that is suspended. Each run gets a copy of it, including its threads,
// so that runs neither wait for startup nor share state. An original that cannot be copied is
// resumed instead, once, and behaves as a copy would.
type Original struct {
	// Obstacle is the reason why it cannot be copied, or empty.
	Obstacle string
	// Point is the value of [Application.StopAt] that stops an application, but no service, where this one stands.
	Point int
	// ReadClock is true if an application may remember the time of day at which it was started.
	ReadClock bool
	// CPU is the time that the processes of an application have used, which each copy saves.
	CPU time.Duration

	child child
	spent bool
	skew  time.Duration // see [Program.SetClient]
	// root is the first checkpoint of an application, and start stands in for its processes until they are copied.
	root  *checkpoint
	start step
	// unfrozen has the processes of an application that has an obstacle.
	unfrozen *frozenTree
	// Unfinished last lines of its standard output and error.
	partialOut, partialErr []byte
}

// Unstarted returns the original of an application that is yet to start. Runs with [Application.Checkpoints] add
// checkpoints to it. It must be closed.
func Unstarted() *Original { return &Original{root: &checkpoint{}, child: noChild} }

// giveUp discards the checkpoints of an application after a copy has failed.
func (o *Original) giveUp(obstacle string) {
	o.root.close()
	o.root.giveUp(obstacle)
	o.Obstacle, o.child, o.start = obstacle, noChild, step{}
}

// obstacles describes the values of enum obstacle in library/turns.h. The path of a file follows.
var obstacles = []string{
	obstacleNone:         "",
	obstacleOfKernel:     "this kernel does not support PR_GET_TID_ADDRESS",
	obstacleOfChild:      "it has a child process",
	obstacleOfThread:     "it has a thread that pthread_create did not create",
	obstacleOfMemory:     "it shares memory with a file or another process",
	obstacleOfDescriptor: "it has an open descriptor that cannot be recreated, such as a listening socket",
	obstacleOfTimer:      "it has a timer that counts CPU time",
	obstacleOfSignal:     "it has a pending signal",
	obstacleOfFile:       "its copies would share what it has created, has locked or is writing: ",
	obstacleOfWatcher: "it watches files for changes, as nodemon, node --watch and --reload do. " +
		"Start it without the file watcher, as in production",
}

// Keep advances the program's clock to at, and detaches the program from its bubble when it next
// waits. Its connections are closed.
func (p *Process) Keep(at time.Time, copies bool) (*Original, error) {
	p.keepAt.Store(at.UnixNano())
	p.notify()
	<-p.done
	if !p.kept {
		return nil, cmp.Or(p.failure, errGone)
	}
	o := &Original{child: p.child, skew: p.skew}
	var err error
	if copies {
		o.Obstacle, err = p.askObstacle(o.child.control, answer{order: orderKeep})
	} else {
		o.Obstacle, err = "copies are disabled", o.child.answer(answer{order: orderAgain})
	}
	if err != nil {
		o.Close()
		return nil, err
	}
	return o, nil
}

// askObstacle gives a waiting process an order that it answers with its obstacle.
func (p *Process) askObstacle(control int, order answer) (obstacle string, err error) {
	if err := (child{control: control}).answer(order); err != nil {
		return "", err
	}
	for m := (&member{channel: control}); ; {
		q, err := receiveReply(control)
		if err != nil || q.what != questionIsLog {
			return obstacles[q.a] + m.readText(q), err
		}
		if err := p.serveText(m, q); err != nil {
			return "", err
		}
	}
}

var errGone = errors.New("the adapter process that runs are copied from has exited or was stopped")

// receiveNumber waits for the reply to an order, and returns its first argument.
func receiveNumber(control int) (int64, error) {
	q, err := receiveReply(control)
	return q.a, err
}

func receiveReply(control int) (question, error) {
	var q question
	for waited := time.Duration(0); waited < maxCPUPerStep; {
		n, err := syscall.Read(control, q.bytes())
		switch {
		case n == questionSize:
			return q, nil
		case errors.Is(err, syscall.EAGAIN):
			waited += checkInterval
		case !errors.Is(err, syscall.EINTR):
			return question{}, errGone
		}
	}
	return question{}, errGone
}

// copy returns an adapter's process for one run.
func (o *Original) copy() (child, error) {
	if o.spent {
		return child{}, errGone
	}
	if o.Obstacle != "" {
		o.spent = true
		return o.child, nil
	}
	return startChild(func(far [socketCount]int) (int, error) {
		pid, err := o.fork(far)
		if err != nil {
			o.Close()
		}
		return pid, err
	})
}

// fork makes a copy that uses the given sockets, and returns its process ID.
func (o *Original) fork(far [socketCount]int) (int, error) {
	pid, err := requestCopy(o.child.control, []byte{0}, syscall.UnixRights(far[:]...))
	if err == nil {
		_ = syscall.Setpgid(pid, pid) // if it has exited, the next read reports it
	}
	return pid, err
}

// requestCopy sends an original the message that it waits for, and returns the copy's process ID.
func requestCopy(control int, message, rights []byte) (int, error) {
	var pid int64
	err := syscall.Sendmsg(control, message, rights, nil, syscall.MSG_NOSIGNAL)
	if err == nil {
		pid, err = receiveNumber(control)
	}
	if err == nil && pid < 0 {
		err = syscall.Errno(-pid)
	}
	if err != nil {
		return 0, fmt.Errorf("the process could not be copied: %w", err)
	}
	return int(pid), nil
}

// ProcessID returns the ID of an adapter's original, which its copies take for their own.
func (o *Original) ProcessID() int { return o.child.pid }

// Spent reports whether the original can serve no more runs, because it was resumed or has exited.
func (o *Original) Spent() bool {
	if !o.spent && o.child.pid != 0 {
		if _, closed := drain(o.child.out); closed {
			o.Close()
		}
	}
	return o.spent
}

// Close kills the original. Its copies keep running, unless it is an application.
func (o *Original) Close() {
	if o.spent {
		return
	}
	o.spent = true
	switch {
	case o.unfrozen != nil:
		o.unfrozen.close()
	case o.root != nil:
		o.root.close()
	default:
		o.child.reap()
	}
}
