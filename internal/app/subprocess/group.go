package subprocess

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"github.com/holdfast-io/holdfast/internal/app/options"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/runner"
)

// group is the actor of all workers. It passes each worker to the actor of its replica.
type group struct {
	// programs has the commands by their names. A single command has no name, and serves for any.
	programs map[string]options.Program
	hooks    *Hooks
	outside  outside
	// hasRequests is true if the application has request commands.
	hasRequests bool

	mu     sync.Mutex
	actors map[plan.Replica]program
	// exists says of each path that [group.sourceLine] has tried whether it is there.
	exists map[string]bool
}

func newGroup(o Options, hooks *Hooks) *group {
	g := &group{programs: o.Programs, hooks: hooks, outside: newOutside(), hasRequests: len(o.Requests) > 0}
	if len(o.Programs) == 0 {
		g.programs = map[string]options.Program{"": {Command: o.Command}}
	}
	g.actors, g.exists = map[plan.Replica]program{}, map[string]bool{}
	return g
}

// actorOf returns the actor of a worker. The replicas of one program share an actor. Among several programs each
// replica has its own, because a restart gives the same worker number to different replicas.
func (g *group) actorOf(worker int, s *runner.Setting) program {
	replica := s.Replica(worker)
	if !s.Workload.IsMixed() {
		replica.Number = 0
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.actors[replica] == nil {
		g.actors[replica] = g.newActor(replica.Program, s)
	}
	return g.actors[replica]
}

func (g *group) newActor(name string, s *runner.Setting) program {
	described, isNamed := g.programs[name]
	if !isNamed {
		described = g.programs[""]
	}
	p := New(described.Command, g.hooks)
	p.dir, p.hasTempDir, p.outside = described.Directory, name != "", g.outside
	if name != "" && userPort() == 0 && !s.Workload.Serves() {
		p.env = append(p.env, fmt.Sprint(portVariable, "=", runner.DefaultPort))
	}
	if name != "" && os.Getenv(beatVariable) == "" {
		p.keepsBeatFile = true
	}
	p.env = append(p.env, described.Variables()...)
	if g.hasRequests && !s.Workload.IsMixed() {
		return newService(p)
	}
	return p
}

// sourceLine puts a program's directory before a line such as "tasks.py:7", if the file is there.
func (g *group) sourceLine(program, line string) string {
	dir := g.programs[program].Directory
	if dir == "" {
		return line
	}
	file, _, _ := strings.Cut(line, ":")
	path := filepath.Join(dir, file)
	g.mu.Lock()
	defer g.mu.Unlock()
	if _, isKnown := g.exists[path]; !isKnown {
		_, err := os.Stat(path)
		g.exists[path] = err == nil
	}
	if g.exists[path] {
		return path + line[len(file):]
	}
	return line
}

// Prepare implements [runner.Actor].
func (g *group) Prepare(worker int, origin runner.Origin, s *runner.Setting) {
	g.actorOf(worker, s).Prepare(worker, origin, s)
}

// Start implements [runner.Actor].
func (g *group) Start(c *runner.Client) runner.Instance {
	return g.actorOf(c.Worker, c.Setting).Start(c)
}

// Close ends the originals.
func (g *group) Close() {
	g.outside.close()
	for _, a := range g.actors {
		a.Close()
	}
}

// beatVariable names the file in which Celery beat remembers when its tasks have run. In the working directory that
// file would outlive the run, and keep the tasks of the next run from being due.
const beatVariable = "CELERY_BEAT_SCHEDULE"
