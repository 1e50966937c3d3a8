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
	// programs has the commands by their names. That of a command is "".
	programs map[string]options.Program
	hooks    *Hooks
	outside  outside

	mu     sync.Mutex
	actors map[actorKey]program
	// exists says of each path that [group.sourceLine] has tried whether it is there.
	exists map[string]bool
}

func newGroup(o Options, hooks *Hooks) *group {
	g := &group{programs: o.deployed(), hooks: hooks, outside: newOutside()}
	g.actors, g.exists = map[actorKey]program{}, map[string]bool{}
	return g
}

// actorKey gives each replica an actor of its own, because a restart gives one worker number to different replicas.
type actorKey struct {
	replica plan.Replica
	// identity is the replica's $HOLDFAST_WORKER, which changes if a plan has fewer replicas.
	identity int
	serves   bool
}

// actorOf returns the actor of a worker.
func (g *group) actorOf(worker int, s *runner.Setting) program {
	key := actorKey{s.Replica(worker), s.Identity(worker), s.Serves()}
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.actors[key] == nil {
		g.actors[key] = g.newActor(worker, s)
	}
	return g.actors[key]
}

func (g *group) newActor(worker int, s *runner.Setting) program {
	name, isNamed := s.ProgramOf(worker), s.Replica(worker).Program != ""
	described := g.programs[name]
	p := New(described.Command, g.hooks)
	p.dir, p.hasTempDir, p.outside = described.Directory, isNamed, g.outside
	if isNamed && userPort() == 0 && !s.Serves() {
		p.env = append(p.env, fmt.Sprint(portVariable, "=", runner.DefaultPort))
	}
	if isNamed && os.Getenv(beatVariable) == "" {
		p.keepsBeatFile = true
	}
	p.env = append(p.env, described.Variables()...)
	if s.Serves() {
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
