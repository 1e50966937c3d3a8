package judge

// The exit codes, the same for every output format.
const (
	ExitExpected  = 0
	ExitViolation = 10
	ExitUnknown   = 11
	ExitError     = 12
)

// Tally is what the runs of a command have shown.
type Tally struct {
	// Violation is true if a finding counts against the subject.
	Violation bool
	// Failure is true if holdfast or its infrastructure failed.
	Failure bool
	// Unknown is true if something that had to be tested was not.
	Unknown bool
	// Void is true if the command was interrupted and has no partial result. A gate has one.
	Void bool
}

// ExitCode returns the exit code of every command that judges. A violation takes precedence over a
// failure, so that scripts do not take it for a problem of the infrastructure.
func (t Tally) ExitCode() int {
	switch {
	case t.Void:
		return ExitError
	case t.Violation:
		return ExitViolation
	case t.Failure:
		return ExitError
	case t.Unknown:
		return ExitUnknown
	}
	return ExitExpected
}

// TallyOf compares runs with their expectations. Without runs the result is unknown, so that an
// empty selection does not pass.
func TallyOf(runs []Run) Tally {
	t := Tally{Unknown: len(runs) == 0}
	for _, r := range runs {
		switch Stand(r) {
		case Surprise:
			t.Violation = true
		case Failed:
			t.Failure = true
		case Undecided:
			t.Unknown = true
		}
	}
	return t
}

// ExitCode returns the exit code of a list of runs.
func ExitCode(runs []Run) int { return TallyOf(runs).ExitCode() }

func (r *Report) tally() Tally {
	return Tally{
		Violation: r.Counts[CaseFailed] > 0,
		Failure:   r.Counts[CaseError] > 0 || r.Interrupted,
		Unknown:   len(r.Cases) == 0 || len(r.NotTested) > 0 && r.NotTested[0].State == New,
	}
}

// Word returns the verdict as reports print it. Locks with known bugs never pass.
func (r *Report) Word() string {
	switch {
	case r.ExitCode == ExitExpected && r.HasKnownBugs():
		return "NO NEW BUGS"
	case r.ExitCode == ExitExpected:
		return "PASSED"
	case r.ExitCode == ExitViolation:
		return "FAILED"
	case r.ExitCode == ExitError:
		return "ERROR"
	}
	return "UNKNOWN"
}

// EvaluateSearch is [Report.Evaluate] for a fault search that is a command of its own. Its exit code
// follows from the tally of all its runs, of which the cases are only a selection.
func (r *Report) EvaluateSearch(all Tally) {
	r.Evaluate()
	r.ExitCode = all.ExitCode()
}

// AddFailure records in the exit code that the command failed after the report was evaluated.
func (r *Report) AddFailure() {
	r.ExitCode = Tally{Violation: r.ExitCode == ExitViolation, Failure: true}.ExitCode()
}

// TestExitCode returns the exit code for a test of the Python, npm or Maven package, given that of
// the command that wrote the report. Such a test passes only if a run reached a verdict.
func (r *Report) TestExitCode(command int) int {
	if command != ExitExpected {
		return command
	}
	return Tally{Unknown: !r.Conclusive()}.ExitCode()
}
