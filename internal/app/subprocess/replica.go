package subprocess

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/adapter/virtual"
	"github.com/holdfast-io/holdfast/internal/app/runner"
)

// Service is a server that gets requests. Each replica starts once, in a run that is then
// discarded, and later runs get copies of it.
type Service struct {
	program  *Program
	replicas map[int]*replica
}

// replica is what is kept of one between runs.
type replica struct {
	// began and files are what the rest applies to.
	began time.Time
	files []string
	// stopAt is where its original is made, or 0 if there can be none.
	stopAt    int
	original  *virtual.Original
	temporary snapshot
	// slow is the reason for [runner.Client.Slow], or empty.
	slow string
}

// NewService returns the actor of a server's command. It must be closed.
func NewService(args []string, hooks *Hooks) *Service {
	return &Service{program: New(args, hooks), replicas: map[int]*replica{}}
}

// Close ends the originals.
func (s *Service) Close() {
	for _, r := range s.replicas {
		r.discard(0)
	}
	clear(s.replicas)
}

// discard ends the original, and sets where the next one is made.
func (r *replica) discard(stopAt int) {
	if r.original != nil {
		r.original.Close()
	}
	r.original, r.temporary, r.stopAt = nil, nil, stopAt
}

// Prepare implements [runner.Actor].
func (*Service) Prepare(int, runner.Origin, *runner.Setting) {}

// replicaFor returns the kept state that a worker may use.
func (s *Service) replicaFor(c *runner.Client, begin time.Time) *replica {
	if c.Late() || !c.MayCopy(c.Worker) {
		return &replica{}
	}
	r := s.replicas[c.Worker]
	if r == nil {
		r = &replica{}
		s.replicas[c.Worker] = r
	}
	if !r.began.Equal(begin) || !slices.Equal(r.files, c.Files) {
		r.discard(virtual.FirstSharing)
		r.began, r.files = begin, slices.Clone(c.Files)
		r.slow = ""
	}
	c.Slow(r.slow)
	return r
}

// Start implements [runner.Actor].
func (s *Service) Start(c *runner.Client) runner.Instance {
	begin := time.Now().Truncate(time.Microsecond)
	r, temp := s.replicaFor(c, begin), filepath.Join(s.program.hooks.dir, fmt.Sprintf("tmp%02d", c.Worker))
	v, i := s.program.attach(c, func(err error) {
		if late, ok := errors.AsType[*virtual.TooLateError](err); ok {
			r.discard(late.Point)
			c.Restart()
		} else {
			reportEnd(c, err)
		}
	})
	v.Env = replicaEnvironment(v.Env, c.Port(), temp)
	v.Application.Service, v.From = true, r.original
	setClocks(&v, begin, c.ClockOffset)
	if r.original == nil && r.stopAt != 0 {
		v.Application.StopAt = r.stopAt
		r.slow = "each run repeats the server's startup from its first use of a file, a database or its own port"
		v.Application.Stopped = func() {
			r.keep(i.process, temp)
			c.Restart()
		}
		i.ready = func() {
			if c.Ended() {
				return
			}
			r.slow = ""
			i.process.EndStartup()
			<-c.Done()
		}
	}
	err := r.temporary.restore(temp)
	if err == nil {
		i.process, err = v.Start()
	}
	switch {
	case err != nil && v.From != nil:
		r.giveUp(err.Error())
		c.Restart()
	case err != nil:
		reportEnd(c, err)
	case v.From != nil:
		c.Copied(0)
	}
	return i
}

// keep makes a stopped process the original. If that fails, every run starts the replica afresh.
func (r *replica) keep(p *virtual.Process, temp string) {
	var err error
	if r.original, err = p.Original(); err == nil {
		r.temporary, err = takeSnapshot(temp)
	}
	if err != nil {
		r.giveUp(err.Error())
	} else if r.original.Obstacle != "" {
		r.giveUp(r.original.Obstacle)
	}
}

func (r *replica) giveUp(obstacle string) {
	r.discard(0)
	r.slow = "the server starts afresh in each run, which is slow, because it cannot be copied (" + obstacle + "). " +
		"If a launcher such as npm starts it, give the server's own command instead"
}

// replicaEnvironment adds the port, and a temporary directory of the replica's own, as in a
// container. Servers leave files there that would change the next run.
func replicaEnvironment(env []string, port int, temp string) []string {
	for i, entry := range env {
		if options, ok := strings.CutPrefix(entry, "JAVA_TOOL_OPTIONS="); ok {
			env[i] = fmt.Sprintf(`JAVA_TOOL_OPTIONS="-Djava.io.tmpdir=%s" %s`, temp, options)
		}
	}
	return append(env, fmt.Sprint(portVariable, "=", port), "TMPDIR="+temp, "XDG_RUNTIME_DIR="+temp)
}

const portVariable = "PORT"

// userPort returns the port in the user's environment, or 0.
func userPort() int {
	port, _ := strconv.ParseUint(os.Getenv(portVariable), 10, 16)
	return int(port)
}
