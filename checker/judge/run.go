package judge

import (
	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/facts"
	"github.com/holdfast-io/holdfast/checker/judge/attribution"
)

// Run is one judged run. Its JSON form is the verdict format.
type Run struct {
	Scenario string `json:"scenario"`
	About    string `json:"about,omitempty"`
	Lock     string `json:"lock"`
	World    string `json:"world"`
	Topology string `json:"topology"`
	Seed     uint64 `json:"seed"`
	TTLNanos int64  `json:"ttl_ns"`
	// Nodes is the number of nodes of the independent topology, and 0 for any other.
	Nodes int `json:"nodes,omitempty"`
	// Verdict is the worst verdict of the checks that apply.
	Verdict checker.Verdict `json:"verdict"`
	// Outcome is the kind of the gravest violation (overrun, broken, ...), or the verdict.
	Outcome string `json:"outcome"`
	// Severity is that of the most severe violation, expected or not.
	Severity checks.Severity `json:"severity,omitempty"`
	// Expected maps a check to what the scenario expects of this lock. Other checks must pass.
	Expected map[string]string `json:"expected"`
	// Matched reports whether every expectation was met, and Mismatches describes the others.
	Matched    bool     `json:"matched"`
	Mismatches []string `json:"mismatches,omitempty"`
	// History is the path of the stored history, if it was stored.
	History       string `json:"history,omitempty"`
	HistorySHA256 string `json:"history_sha256"`
	// Report is the path of the HTML report, if one was written.
	Report string `json:"report,omitempty"`
	Ops    int    `json:"ops"`
	// Cost is the work that the verdict took, independent of the machine: the events of the
	// run and of its confirmation runs, plus 200 for each of these runs.
	Cost int `json:"cost,omitempty"`

	VirtualSeconds float64          `json:"virtual_seconds"`
	WallSeconds    float64          `json:"wall_seconds"`
	Checks         []checker.Result `json:"checks"`
	// Triggers are the kinds of fault in a run that has not met its expectations.
	Triggers []string `json:"triggers,omitempty"`
	// Errors counts, by code, the errors that clients received and those that checks found.
	Errors []ErrorCount `json:"errors,omitempty"`
	// Error is set if the run itself failed. The checks then judge what had been recorded.
	Error string `json:"error,omitempty"`
	// Failure classifies Error: interrupted, lock-not-built, fault-not-injected, or empty.
	Failure string `json:"failure,omitempty"`
	// Refusal is the lock's error if it has rejected the run's configuration, when it was built or in every acquire.
	Refusal string `json:"refusal,omitempty"`
	// StoodStill reports that the simulator abandoned the run because virtual time could not
	// advance. Its goroutines remain in the process, so the process must not be reused.
	StoodStill bool `json:"stood_still,omitempty"`
	// Processes is why each simulated client of a Go lock was a process, if it was.
	Processes string `json:"processes,omitempty"`
	// Leaks are goroutines or connections that the lock left behind.
	Leaks []string `json:"leaks,omitempty"`
	// Repeat is the command that reproduces the run.
	Repeat string `json:"repeat"`

	// facts are those of the history, and trace returns them with indexes. Both are set from [Check] to [Finish].
	facts *facts.Facts
	trace func() *attribution.Trace
}

// failed reports whether the harness or a check failed.
func (r *Run) failed() bool { return r.Error != "" || r.Verdict == checker.Error }

// Conclude fills in the fields that follow from the checks, the error and the expectations.
func Conclude(r Run) Run {
	r.Verdict = checker.Overall(r.Checks)
	if r.Error != "" {
		r.Verdict = checker.Worst(r.Verdict, checker.Error)
	}
	r.Outcome = Outcome(r.Checks, r.Verdict)
	r.Severity = ""
	if all := split(Violated(r.Checks)); len(all) > 0 {
		r.Severity = all[0].severity
	}
	r.Matched, r.Mismatches = Match(r.Checks, r.Expected)
	r.Matched = r.Matched && r.Error == "" && len(r.Leaks) == 0
	for _, l := range r.Leaks {
		r.Severity = checks.Bug
		r.Mismatches = append(r.Mismatches, "leak: "+l)
	}
	return r
}

// ErrorCount is how often one error occurred in a run.
type ErrorCount struct {
	// Code of the error: LOCK_TIMEOUT, UNLOCK_FAILED, ...
	Code  string `json:"code"`
	Count int    `json:"count"`
	// Found is true if a check found the error, and false if a client received it.
	Found bool `json:"found"`
	// First is the text of the first occurrence.
	First string `json:"first"`
}
