package plan

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// In an application of several programs, the workers of a run are the replicas of those programs. [Plan.Starts] then
// has arrivals. At the nth arrival the nth replica of each job starts, and [Warmup] later the nth request is sent.
// All other replicas run from the beginning, except in a cold start, where they start like those of a job.

const (
	// MaxReplicas leaves room among [MaxWorkers] for restarts and probes.
	MaxReplicas = 12
	// Web is the name of the program that gets the requests if several listen.
	Web = "web"
	// Warmup is the time in which the programs get ready. It is no round number, so that requests miss their timers.
	Warmup = 6*time.Second + 137*time.Millisecond
)

// Scale is a program with the number of its replicas.
type Scale struct {
	Program  string
	Replicas int
}

// Programs are the programs of a run.
type Programs []Scale

// Replica is one process of a program. Its number is counted from 1.
type Replica struct {
	Program string
	Number  int
}

const (
	namePattern     = `[A-Za-z0-9][\w-]*`
	scalePattern    = namePattern + `=\d{1,2}`
	programsPattern = scalePattern + `(?:,` + scalePattern + `)*`
	workerPattern   = `(?:w|` + namePattern + `\.)\d{1,2}`
)

var (
	programName = regexp.MustCompile(`^` + namePattern + `$`)
	workerName  = regexp.MustCompile(`^w\d{1,2}$`)
)

// IsProgramName reports whether a user may give a program this name. A name such as "w2" means a worker.
func IsProgramName(name string) bool {
	return programName.MatchString(name) && !workerName.MatchString(name)
}

// String returns the replica's name in reports and plans, such as "worker.2".
// If the workers of one command are different programs, each is named by its number, such as "w2".
func (r Replica) String() string {
	if r.IsNumbered() {
		return r.Program
	}
	return fmt.Sprint(r.Program, ".", r.Number)
}

// IsNumbered reports whether the replica's program is a worker of a single command.
func (r Replica) IsNumbered() bool { return workerName.MatchString(r.Program) }

// Replicas returns the replicas in the order of their worker numbers. The first replicas of all programs come first,
// so that they have the same numbers in a run with fewer replicas.
func (all Programs) Replicas() (replicas []Replica) {
	for number := 1; number <= MaxReplicas; number++ {
		for _, s := range all {
			if number <= s.Replicas {
				replicas = append(replicas, Replica{s.Program, number})
			}
		}
	}
	return replicas
}

// Minimal returns the same programs with one replica each.
func (all Programs) Minimal() (minimal Programs) {
	for _, s := range all {
		minimal = append(minimal, Scale{s.Program, 1})
	}
	return minimal
}

// String returns a text such as "web=2,beat=1". It is empty for a command, whose program has no name.
func (all Programs) String() string {
	var parts []string
	for _, s := range all {
		if s.Program != "" {
			parts = append(parts, fmt.Sprint(s.Program, "=", s.Replicas))
		}
	}
	return strings.Join(parts, ",")
}

// Workers returns the number of workers with which a run begins.
func (p Plan) Workers() int {
	if p.Programs == nil {
		return len(p.Starts)
	}
	return len(p.Programs.Replicas())
}

// Name returns the name of a worker, which is counted from 1. A replica that was restarted is a further worker, and
// has only a number.
func (p Plan) Name(worker int) string {
	if replicas := p.Programs.Replicas(); worker <= len(replicas) {
		return replicas[worker-1].String()
	}
	return fmt.Sprint("w", worker)
}

// Restarts reports whether a worker starts again if it fails after the plan's first fault.
func (p Plan) Restarts(worker int) bool {
	if len(p.Faults) == 0 {
		return false
	}
	if first := p.Faults[0]; first.Then != "" {
		return first.Then == Restarted && first.Worker == worker
	}
	return p.Programs != nil
}

// WithSupervision returns the plan with another [Fault.Then] for its first fault.
func (p Plan) WithSupervision(then Supervision) Plan {
	p.Faults = slices.Clone(p.Faults)
	p.Faults[0].Then = then
	return p
}

// WithoutReplica returns the plan without the last replica of its ith program. It returns false if that replica is the
// program's only one, or gets a fault.
func (p Plan) WithoutReplica(i int) (_ Plan, ok bool) {
	last := Replica{p.Programs[i].Program, p.Programs[i].Replicas}
	worker := slices.Index(p.Programs.Replicas(), last) + 1
	p.Programs = slices.Clone(p.Programs)
	p.Programs[i].Replicas--
	return p.renumbered(worker), last.Number > 1 && !p.Hits(worker)
}

func (p *parser) addProgram(text string) {
	name, count, _ := strings.Cut(text, "=")
	replicas, _ := strconv.Atoi(count) // the syntax allows only digits
	isRepeated := slices.ContainsFunc(p.Programs, func(s Scale) bool { return s.Program == name })
	p.Programs = append(p.Programs, Scale{name, replicas})
	p.require(!isRepeated && replicas >= 1 && replicas <= MaxReplicas && p.Workers() <= MaxReplicas)
}

// worker returns the number of the worker with a name.
func (p *parser) worker(name string) (worker int) {
	if workerName.MatchString(name) {
		worker, _ = strconv.Atoi(name[1:])
	} else {
		worker = 1 + slices.IndexFunc(p.Programs.Replicas(), func(r Replica) bool { return r.String() == name })
	}
	mayBeRestart := len(p.Faults) > 0 && p.Restarts(p.Faults[0].Worker) && worker <= MaxWorkers
	p.require(worker >= 1 && (worker <= p.Workers() || mayBeRestart))
	return worker
}
