package cli

import (
	"cmp"
	"context"

	"github.com/holdfast-io/holdfast/internal/lock/bounds"
	"github.com/holdfast-io/holdfast/internal/lock/bounds/memo"
	"github.com/holdfast-io/holdfast/internal/lock/risk"
	"github.com/holdfast-io/holdfast/internal/lock/risk/model"
)

// optionRates estimates the yearly rates of the options within bounds.
type optionRates struct {
	study  risk.Study
	inputs model.Question
}

// loadRates reads the file of --risk and its logs. It returns nil without that flag.
func loadRates(d *dependencies, x exploration, b bounds.Bounds) (*optionRates, error) {
	const try = "holdfast risk --help"
	file := x.within.risk
	if file == "" {
		return nil, nil
	}
	setting, err := risk.ReadFile(file)
	if err != nil {
		return nil, usage(try, "--risk: %v", err)
	}
	switch {
	case len(setting.Logs) == 0:
		return nil, usage(try, "%s has no pause logs: list them under pauses", file)
	case setting.Use.Every == 0 && setting.Work == "":
		return nil, usage(try, "%s does not say how often the lock is taken: add every or work", file)
	}
	lock, _ := d.Find(x.Lock)          // it has been validated
	if b.DeploymentOf(lock).TTL == 0 { // the verdict is unknown then, and there are no options
		return nil, nil
	}
	setting.Lock, setting.Server, setting.IsWorkOnlyTiming = x.Lock, x.Server, true
	setting.Question = setting.Within(b, lock)
	inputs, err := setting.Load()
	if err != nil {
		return nil, err
	}
	if err := inputs.Check(); err != nil {
		return nil, usage(try, "%s: %v", file, err)
	}
	return &optionRates{risk.Study{Executor: d.executor, Child: d.child, Seed: x.Seed}, inputs}, nil
}

// yearly is [memo.Question.Yearly].
func (r *optionRates) yearly(ctx context.Context, lock string, b bounds.Bounds) (map[bounds.Harm]memo.Rate, error) {
	study, inputs := r.study, r.inputs
	if lock != "" { // a run on real servers costs fifty times as much
		study.Holds, inputs.Server = leastHolds, ""
	}
	estimates, err := study.Yearly(ctx, inputs, cmp.Or(lock, inputs.Lock), b)
	if err != nil {
		return nil, err
	}
	rates := map[bounds.Harm]memo.Rate{}
	for harm, estimate := range estimates {
		rates[harm] = memo.Rate(estimate)
	}
	return rates, nil
}
