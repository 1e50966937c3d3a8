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
package judge
