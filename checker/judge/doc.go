// Package judge makes every decision about a lock's run after its checks:
//
//   - how severe a violation is ([Classify]), and which violations have one cause ([Causes])
//   - whether a suspicion stands, given the evidence of further runs ([Confirm], [ConfirmLease], [Recall])
//   - what an error or a crash does to the verdict ([Fail], [Abort], [Conclude])
//   - what a run counts for, alone ([Stand]), in a fault search ([SearchPlan.Assess]) and in a
//     suite ([Report.Evaluate])
//   - the exit code ([Tally.ExitCode])
//
// It runs nothing and prints nothing: other packages gather the evidence and pass it in. The runs of
// an application are classified by package causes, and meet the judge only in a [Report].
//
// Package reports publishes its types under their original names.
//
// # Adding an exemption or a Fix line
//
// An exemption is a rule that lowers a severity. Add a row with its reason to exemptions.go, and its condition to
// excuses.go. The condition must cite the evidence that it finds. Add a case to excuses_test.go or classify_test.go,
// and run "make docs".
//
// The text of a Fix line is in checker/checks/kinds.go, or in fixes.go there if advice.go selects it. Each needs a row
// in tests/verdicts/cures_table_test.go, with a lock that gets the advice and a twin that has followed it.
// tests/internal/corpus/flawed has the flaws that no mutant has.
package judge
