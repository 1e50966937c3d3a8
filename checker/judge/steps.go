package judge

import (
	"cmp"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/core/history"
)

// The steps of a lock that can go wrong. They are named after what every lock does, so no edit renames one.
//
// A bug has all steps that its run leaves possible, or none if its kind does not point to a step. Two bugs of one
// check are different if they have no step in common.
const (
	stepAcquire = "acquire"
	// stepRenew is an extend, or a renewal in the background.
	stepRenew   = "renew"
	stepRelease = "release"
	// stepToken is the choice of a token. If two holds share one, any correct command can hit the wrong hold.
	stepToken = "token"
)

var allSteps = []string{stepAcquire, stepRenew, stepRelease, stepToken}

var stepOfCall = map[string]string{
	history.Acquire: stepAcquire, history.Extend: stepRenew, history.Release: stepRelease,
}

// areApart reports whether two sets of possible steps rule each other out.
func areApart(a, b Set) bool { return a != "" && b != "" && !slices.ContainsFunc(a.Items(), b.has) }

// narrowed returns the steps that remain possible for a bug of which two occurrences are known.
func narrowed(a, b Set) Set {
	if a == "" || b == "" {
		return cmp.Or(a, b)
	}
	return Set("").With(slices.DeleteFunc(a.Items(), func(step string) bool { return !b.has(step) })...)
}

// doubtAbout counts the steps that are possible.
func doubtAbout(steps Set) int { return cmp.Or(len(steps.Items()), len(allSteps)) }

// StepsOf returns [checker.Found.Steps] as a set.
func StepsOf(v checker.Found) Set { return Set("").With(v.Steps...) }

// steps returns the steps at which a bug may be. A call that hangs may only be waiting for another step.
func (v violation) steps() Set {
	command := v.Roles.Event(checker.RoleCommand)
	switch {
	case v.Severity != checks.Bug || isSymptom(v.check, v.Kind) || v.check == checks.Deadline:
		return ""
	case v.Kind == checker.SharedToken:
		return stepToken
	case !slices.Contains(commandChecks, v.check):
		return Set(stepOfCall[v.Call])
	case command < 0:
		return ""
	}
	senders, holder := v.sendersOf(command), v.acquisition(checker.RoleHolder)
	switch {
	case v.Kind != checker.StaleRelease || senders == stepRenew || holder == nil || !v.reusesToken(holder):
		return senders
	case !v.scripted() && !v.command().Compares: // it may not have looked at the token at all
		return senders.With(stepToken)
	case senders.has(stepRenew):
		return Set(stepToken).With(stepRenew)
	}
	return stepToken
}

// callOfStack returns the call of the lock's interface with which a stack begins, or "".
func callOfStack(stack []string) string {
	if len(stack) == 0 {
		return ""
	}
	outermost := functionOf(stack[len(stack)-1])
	return lockCalls[outermost[strings.LastIndex(outermost, ".")+1:]]
}

// NoteSenders corrects the steps and titles of a result's violations by the stacks that have sent their commands.
func NoteSenders(r checker.Result) {
	if !slices.Contains(commandChecks, r.Name) {
		return
	}
	type class struct {
		kind  string
		steps Set
	}
	described, hasTitle := map[class]checker.Found{}, map[class]bool{}
	for i := range r.Violations {
		v := &r.Violations[i]
		before := class{v.Kind, StepsOf(*v)}
		if v.Title != "" {
			described[before] = *v
		}
		if sender := stepOfCall[callOfStack(v.Calls)]; sender != "" && v.Severity == checks.Bug {
			v.Steps = withSender(*v, sender).Items()
		}
		after := class{v.Kind, StepsOf(*v)}
		if like := described[before]; v.Title == "" && !hasTitle[after] {
			v.Title, v.FormerTitle, v.Fix = like.Title, like.FormerTitle, like.Fix
		}
		hasTitle[after] = hasTitle[after] || v.Severity == checks.Bug
		suitTitleToSteps(v)
	}
}

// withSender returns the steps of a bug whose command is known to come from one step; see [violation.steps].
func withSender(v checker.Found, sender string) Set {
	switch steps := StepsOf(v); {
	case v.Kind == checker.SharedToken:
		return steps
	case !steps.has(stepToken) || sender == stepRenew:
		return Set(sender)
	case steps.has(sender):
		return Set(stepToken).With(sender)
	}
	return stepToken
}

// CausesByStep is like [Causes], but has a cause for each step of the lock that went wrong.
func CausesByStep(r Run) (all []Cause) {
	for _, whole := range Causes(r) {
		all = append(all, whole.byStep()...)
	}
	return all
}

// byStep divides a cause. The first part keeps its representative and its effects.
func (c Cause) byStep() []Cause {
	var own, others []checker.Found
	steps := StepsOf(c.Found)
	if steps == "" {
		return []Cause{c}
	}
	for _, v := range c.result.Violations {
		if areApart(steps, StepsOf(v)) {
			others = append(others, v)
		} else {
			own = append(own, v)
		}
	}
	if len(others) == 0 {
		return []Cause{c}
	}
	first, rest := c, c.result
	first.result.Violations, rest.Violations, rest.Kind = own, others, others[0].Kind
	next := newCause(part{rest, checks.Bug})
	next.whole, next.hiddenBy = cmp.Or(c.whole, &c), c.hiddenBy
	return append([]Cause{first}, next.byStep()...)
}

// former returns the cause under which a violation was listed before steps were distinguished, with the title that it
// had. Baselines without steps know only that.
func (c Cause) former() Cause {
	c = *cmp.Or(c.whole, &c)
	c.Found.Title, c.Found.Steps = cmp.Or(c.Found.FormerTitle, c.Found.Title), nil
	return c
}

// IsLike reports whether two causes have one title and severity, and may be at the same step.
func (c Cause) IsLike(o Cause) bool {
	isApart := areApart(StepsOf(c.Found), StepsOf(o.Found)) || subscribesLate(c.Found) != subscribesLate(o.Found)
	return c.Severity() == o.Severity() && c.Title() == o.Title() && !isApart
}

// IsLike reports whether two defects of one lock have one title, and may be at the same step.
func (d *Defect) IsLike(o Defect) bool {
	return d.Lock == o.Lock && d.Title == o.Title && !d.isApart(&o)
}

func (d *Defect) isApart(o *Defect) bool {
	return d.Check == o.Check && areApart(d.Steps, o.Steps) || subscribesLate(d.Violation) != subscribesLate(o.Violation)
}

func (f Finding) isApart(o Finding) bool {
	return f.Check == o.Check && areApart(f.Defect.Steps, o.Defect.Steps)
}

// TitleOf returns the title of a defect, with its step if another defect has the same title.
func (r *Report) TitleOf(d Defect) string {
	isNamesake := func(o Defect) bool { return o.Lock == d.Lock && o.Title == d.Title && d.isApart(&o) }
	switch {
	case !slices.ContainsFunc(r.Defects, isNamesake):
		return d.Title
	case subscribesLate(d.Violation):
		return d.Title + " (after a late subscription)"
	}
	return WithSteps(d.Title, d.Steps)
}

// WithSteps returns a title followed by the steps, if there are any.
func WithSteps(title string, steps Set) string {
	if steps == "" {
		return title
	}
	return title + " (step: " + strings.Join(steps.Items(), " or ") + ")"
}
