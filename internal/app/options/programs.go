package options

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/holdfast-io/holdfast/internal/app/plan"
)

// DefaultReplicas is the number of replicas of a program that is neither scaled nor a scheduler.
const DefaultReplicas = 2

// Program is one of an application's named programs.
type Program struct {
	Command []string `yaml:"command" json:"command"`
	// Replicas is nil for the default number.
	Replicas    *int              `yaml:"replicas" json:"replicas,omitempty"`
	Environment map[string]string `yaml:"environment" json:"environment,omitempty"`
	Directory   string            `yaml:"directory" json:"directory,omitempty"`
}

var (
	schedulerName = regexp.MustCompile(`(?i)(^|[-_])(beat|celerybeat|clock|cron|crond|scheduler)($|[-_\d])`)
	// schedulerCommand matches the programs of which a deployment must have only one, such as Celery beat,
	// rq-scheduler, Laravel's scheduler and cron. They get one replica.
	schedulerCommand = regexp.MustCompile(`\bcelery\b.*\s(beat|--beat|-B)\b|\bschedule:work\b|` +
		`(^|[\s/])(rqscheduler|rq-scheduler|clockwork|supercronic|crond?|runapscheduler|scheduler|clock)(\.\w+)?(\s|$)`)
)

// IsScheduler reports whether a program's name or command says that it only starts work at certain times.
func (p Program) IsScheduler(name string) bool {
	return schedulerName.MatchString(name) || schedulerCommand.MatchString(strings.Join(p.Command, " "))
}

// Variables returns the program's own environment variables as NAME=VALUE, sorted by name.
func (p Program) Variables() (env []string) {
	for _, name := range slices.Sorted(maps.Keys(p.Environment)) {
		env = append(env, name+"="+ExtendVariable(name, p.Environment[name]))
	}
	return env
}

// ExtendVariable returns the new value of an environment variable, in which $NAME stands for its present value, as
// in "bin:$PATH". Nothing else is expanded, because a password may contain a dollar sign.
func ExtendVariable(name, value string) string {
	quoted := regexp.QuoteMeta(name)
	reference := regexp.MustCompile(`\$(` + quoted + `\b|\{` + quoted + `\})`)
	return reference.ReplaceAllLiteralString(value, os.Getenv(name))
}

func (p Program) replicas(name string) int {
	switch {
	case p.Replicas != nil:
		return *p.Replicas
	case p.IsScheduler(name):
		return 1
	}
	return DefaultReplicas
}

// Deployed returns the programs under test. A command, like the function of a Go test, is a program without a name.
func (o *Options) Deployed() map[string]Program {
	if len(o.Programs) == 0 {
		return map[string]Program{"": {Command: o.Command, Replicas: new(cmp.Or(o.Workers, DefaultWorkers))}}
	}
	return o.Programs
}

// Scales returns the programs that run. The program "web" comes first.
func (o *Options) Scales() (all plan.Programs) {
	programs := o.Deployed()
	for _, name := range slices.Sorted(maps.Keys(programs)) {
		scale := plan.Scale{Program: name, Replicas: programs[name].replicas(name)}
		switch {
		case scale.Replicas == 0:
		case name == plan.Web:
			all = slices.Insert(all, 0, scale)
		default:
			all = append(all, scale)
		}
	}
	return all
}

// resolvePrograms applies [Options.Scale] to the programs, and validates them.
func (o *Options) resolvePrograms(f FrontEnd) error {
	switch {
	case len(o.Programs) == 0 && len(o.Scale) > 0:
		return fmt.Errorf("%s needs named programs: use %s, or %s for a single command",
			f.Name("scale"), f.Name("procfile"), f.Name("workers"))
	case len(o.Programs) == 0:
		return nil
	case len(o.Command) > 0:
		return errors.New("there are both named programs and a command: remove one, or make the command a program")
	}
	o.Programs = maps.Clone(o.Programs)
	for _, list := range o.Scale {
		for entry := range strings.SplitSeq(list, ",") {
			if err := o.scale(strings.TrimSpace(entry)); err != nil {
				return fmt.Errorf("%s %s: %w", f.Name("scale"), entry, err)
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(o.Programs)) {
		if err := o.Programs[name].check(name); err != nil {
			return err
		}
	}
	return o.checkScales(f)
}

func (o *Options) scale(entry string) error {
	name, count, _ := strings.Cut(entry, "=")
	replicas, err := strconv.Atoi(count)
	program, isKnown := o.Programs[name]
	switch {
	case err != nil || replicas < 0:
		return errors.New("give a program and its number of replicas, as in worker=2")
	case !isKnown:
		names := strings.Join(slices.Sorted(maps.Keys(o.Programs)), ", ")
		return fmt.Errorf("there is no program %q; the programs are %s", name, names)
	}
	program.Replicas = &replicas
	o.Programs[name] = program
	return nil
}

func (p Program) check(name string) error {
	const maxName = 40 // it is a part of a host name
	switch {
	case !plan.IsProgramName(name) || len(name) > maxName:
		return fmt.Errorf("%q is no name for a program: use up to %d ASCII letters, digits, - and _, "+
			"with a letter or digit first, but not w with a number", name, maxName)
	case len(p.Command) == 0 || strings.TrimSpace(p.Command[len(p.Command)-1]+p.Command[0]) == "":
		return fmt.Errorf("the program %s has no command", name)
	case p.replicas(name) < 0:
		return fmt.Errorf("the program %s has a negative number of replicas", name)
	}
	if err := CheckEnvironment(p.Environment); err != nil {
		return fmt.Errorf("the program %s: %w", name, err)
	}
	return nil
}

// CheckEnvironment returns an error if no process can have one of the variables.
func CheckEnvironment(variables map[string]string) error {
	for _, name := range slices.Sorted(maps.Keys(variables)) {
		hasValidName := name != "" && !strings.ContainsAny(name, "=\x00")
		if !hasValidName || strings.Contains(variables[name], "\x00") {
			shown, _, _ := strings.Cut(name, "=") // the rest may be a secret
			return fmt.Errorf("the environment variable %q cannot be set: write NAME: VALUE", shown)
		}
	}
	return nil
}

func (o *Options) checkScales(f FrontEnd) error {
	scales, total := o.Scales(), 0
	for _, s := range scales {
		total += min(s.Replicas, plan.MaxWorkers)
	}
	switch {
	case total == 0:
		return fmt.Errorf("no program has a replica: give one some with %s", f.Name("scale"))
	case total > plan.MaxReplicas:
		largest := slices.MaxFunc(scales, func(a, b plan.Scale) int { return cmp.Compare(a.Replicas, b.Replicas) })
		return fmt.Errorf("too many replicas (%s): at most %d are supported in all. "+
			"Use fewer, as in %s %s=%d; 0 leaves a program out",
			scales, plan.MaxReplicas, f.Name("scale"), largest.Program, min(largest.Replicas-1, DefaultReplicas))
	case len(scales) == 1:
		o.Workers = total
	}
	return nil
}
