package cli

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/holdfast-io/holdfast/reports"
	"github.com/holdfast-io/holdfast/reports/plots"
	"github.com/holdfast-io/holdfast/risk"
	"github.com/holdfast-io/holdfast/risk/pauses"
)

// riskFlags are those of holdfast risk.
type riskFlags struct {
	setting  risk.Setting // as far as flags say it
	seed     uint64
	holds    int
	measure  time.Duration
	format   string
	pictures string
	quiet    bool
}

// Bounds of --holds and --measure.
const (
	leastHolds, mostHolds = 10, 10_000
	mostMeasured          = 365 * 24 * time.Hour
)

func newRisk(io streams) *cobra.Command {
	var f riskFlags
	said := risk.Unset()
	f.setting = said
	cmd := &cobra.Command{
		Use:   "risk [FILE]",
		Short: "How often a year would the lock fail you?",
		Long: `Says how often a year two clients would hold the lock at once, how often a write
would be lost, by cause, and what a fence, another lock or another TTL would
change. It plays the real lock in the simulator with the pauses of your own logs.

The logs may be those of the JVM (-Xlog:gc, safepoint), GODEBUG=gctrace=1,
node --trace-gc, jHiccup, or a CSV with a column such as pause_ms. --measure
records the stalls of this machine as such a CSV. --work takes a CSV with the
columns time and hold_ms. FILE keeps all of it as YAML; flags win over it.

What is not said is assumed, and the answer says so. Exit codes: 0 answered,
12 interrupted or nothing played.`,
		Example: `  holdfast risk --lock redlock --ttl 10s --every 1m --hold 2s --pauses gc.log
  holdfast risk --measure 10m > stalls.csv
  holdfast risk risk.yaml --ttl 30s --png plots`,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) > 1 {
				return usage("holdfast risk --help", "%s takes one file at most, not %d arguments", cmd.CommandPath(), len(args))
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			if f.measure != 0 {
				return measure(cmd, io, f.measure, args)
			}
			q, err := f.question(cmd, io.has, args)
			if err != nil {
				return err
			}
			return askRisk(cmd.Context(), io, f, q)
		},
	}
	s, fl := &f.setting, cmd.Flags()
	fl.StringVar(&s.Lock, "lock", "", "the lock")
	fl.DurationVar(&s.TTL, "ttl", 0, "TTL of the leases")
	fl.DurationVar(&s.Use.Every, "every", 0, "from one grant to the next on average, over all clients")
	fl.DurationVar(&s.Use.Hold, "hold", 0, "how long the lock is held")
	fl.StringVar(&s.Work, "work", "", "CSV with the time and length of each hold, in place of --every and --hold")
	fl.IntVar(&s.Use.Clients, "clients", said.Use.Clients, "how many clients share it")
	fl.StringSliceVar(&s.Logs, "pauses", nil, "logs of pauses of the clients, separated by commas")
	fl.DurationVar(&s.Observed, "observed", 0, "how long each log went on, where it does not tell")
	fl.Float64Var(&s.Restarts.Yearly, "restarts", said.Restarts.Yearly, "how often a year a node restarts without its keys")
	fl.Float64Var(&s.Failovers.Yearly, "failovers", said.Failovers.Yearly, "how often a year a replica takes over")
	fl.Float64Var(&s.Clocks.Yearly, "clock-steps", said.Clocks.Yearly, "how often a year the clock of a node jumps")
	fl.Float64Var(&s.Partitions.Yearly, "partitions", said.Partitions.Yearly, "how often a year a client is cut off")
	fl.DurationVar(&f.measure, "measure", 0, "record the stalls of this machine for so long, as CSV on stdout, and do nothing else")
	fl.Uint64Var(&f.seed, "seed", 1, "seed of all runs")
	fl.IntVar(&f.holds, "holds", risk.DefaultHolds, "holds that are attacked for each cause: more narrow the intervals")
	fl.StringVar(&f.pictures, "png", "", "folder for the plot over the TTL")
	fl.StringVar(&f.format, "format", "text", "text, json or markdown")
	fl.BoolVar(&f.quiet, "quiet", false, "no progress")
	complete(cmd, "lock", func() []string { return io.has.Names })
	complete(cmd, "format", formatNames)
	return cmd
}

// question puts the flags over the file, and reads the logs.
func (f *riskFlags) question(cmd *cobra.Command, has *stock, args []string) (risk.Question, error) {
	if err := notEmpty(cmd, "lock", "pauses", "work", "format", "png"); err != nil {
		return risk.Question{}, err
	}
	if err := notZero(cmd, "ttl", "every", "hold", "observed"); err != nil {
		return risk.Question{}, err
	}
	if !slices.Contains(formatNames(), f.format) {
		return risk.Question{}, unknownWord("format", f.format, formatNames(), "holdfast risk --help")
	}
	if f.holds < leastHolds || f.holds > mostHolds {
		return risk.Question{}, usage("holdfast risk --help", "--holds %d: write a number from %d to %d", f.holds, leastHolds, mostHolds)
	}
	if len(args) > 0 {
		if err := f.over(cmd, args[0]); err != nil {
			return risk.Question{}, err
		}
	}
	s, example := &f.setting, "redlock"
	if has.own != nil {
		if example = has.own.names[0]; len(has.own.names) == 1 && s.Lock == "" {
			s.Lock = example
		}
	}
	try := "holdfast risk --lock " + example + " --ttl 10s --every 1m --hold 2s --pauses gc.log"
	if cmd.Flags().Changed("hold") {
		if cmd.Flags().Changed("work") {
			return risk.Question{}, usage("holdfast risk --help", "--work says how long the lock is held: give --hold or --work, not both")
		}
		s.Work = ""
	}
	for flag, rate := range map[string]*risk.Rate{"restarts": &s.Restarts, "failovers": &s.Failovers, "clock-steps": &s.Clocks, "partitions": &s.Partitions} {
		if cmd.Flags().Changed(flag) {
			rate.Source = ""
		}
	}
	for _, x := range []struct {
		missing bool
		flag    string
	}{{s.Lock == "", "lock"}, {s.TTL == 0, "ttl"}, {s.Use.Every == 0 && s.Work == "", "every"}, {s.Use.Hold == 0 && s.Work == "", "hold"}, {len(s.Logs) == 0, "pauses"}} {
		if x.missing {
			return risk.Question{}, usage(try, "--%s is missing: %s", x.flag, cmd.Flags().Lookup(x.flag).Usage)
		}
	}
	s.Lock = has.One(s.Lock)
	if _, ok := has.Find(s.Lock); !ok {
		return risk.Question{}, has.unknownLock(s.Lock, has.Names, "holdfast list locks")
	}
	q, err := s.Load()
	if err != nil {
		return q, err
	}
	if err := q.Check(); err != nil {
		return risk.Question{}, usage("holdfast risk --help", "%v", err)
	}
	return q, folderFor("--png", f.pictures)
}

// over puts the flags that were given over what a file says.
func (f *riskFlags) over(cmd *cobra.Command, path string) error {
	logs, given := f.setting.Logs, map[*pflag.Flag]string{}
	cmd.Flags().Visit(func(flag *pflag.Flag) { given[flag] = flag.Value.String() })
	said, err := risk.ReadFile(path)
	if err != nil {
		return err
	}
	f.setting = said
	for flag, value := range given {
		if flag.Name == "pauses" {
			f.setting.Logs = logs
		} else if err := flag.Value.Set(value); err != nil {
			return err // it was read from the command line before
		}
	}
	return nil
}

func askRisk(ctx context.Context, io streams, f riskFlags, q risk.Question) error {
	defer context.AfterFunc(ctx, func() {
		fmt.Fprintln(io.err, "\nholdfast: interrupted: saying what is known"+onceMore)
	})()
	bar := newRiskProgress(io.err, q.Lock, f.quiet)
	s := risk.Study{Kit: io.has.kit, Child: io.has.child, Seed: f.seed, Holds: f.holds, Planned: bar.planned, Done: bar.step}
	r, err := s.Report(ctx, q, func(a *risk.Answer) {
		if !f.quiet {
			bar.above(fmt.Sprintf("so far, after %d runs: %s", a.Runs, a.SoFar()))
		}
	})
	bar.end()
	if err != nil {
		return err
	}
	switch f.format {
	case "json":
		err = reports.WriteJSON(io.out, r)
	case "markdown":
		err = r.Markdown(io.out)
	default:
		err = r.Text(io.out, textOptions(io.out).Width)
	}
	if f.pictures != "" {
		err = errors.Join(err, drawAll(io.err, []plots.Plot{plots.OverTTL(r.Curve())}, f.pictures))
	}
	if r.Interrupted {
		return finished(io, err, reports.ExitError)
	}
	return err
}

// measure records the stalls of this machine.
func measure(cmd *cobra.Command, io streams, lasts time.Duration, args []string) error {
	if lasts < time.Second || lasts > mostMeasured || len(args) > 0 {
		return usage("holdfast risk --measure 10m > stalls.csv", "--measure takes a time from 1s to %v, and no file", mostMeasured)
	}
	ctx, stop := context.WithTimeout(cmd.Context(), lasts)
	defer stop()
	stalls, err := pauses.Measure(ctx, io.out)
	if err != nil {
		return err
	}
	fmt.Fprintf(io.err, "holdfast: %d stalls of %v or more; ask with --pauses and the name of the file\n", stalls, pauses.Shortest)
	return nil
}
