package judge

import "testing"

func TestExitCodePrecedence(t *testing.T) {
	for tally, want := range map[Tally]int{
		{}:                             ExitExpected,
		{Unknown: true}:                ExitUnknown,
		{Failure: true, Unknown: true}: ExitError,
		{Violation: true, Failure: true, Unknown: true}: ExitViolation,
		{Void: true, Violation: true}:                   ExitError,
	} {
		if got := tally.ExitCode(); got != want {
			t.Errorf("%+v exits with %d, want %d", tally, got, want)
		}
	}
}

func TestLateFailureHidesNoViolation(t *testing.T) {
	for before, want := range map[int]int{ExitExpected: ExitError, ExitUnknown: ExitError, ExitViolation: ExitViolation} {
		r := Report{ExitCode: before}
		r.AddFailure()
		if r.ExitCode != want {
			t.Errorf("exit code %d became %d, want %d", before, r.ExitCode, want)
		}
	}
}
