// Package judge turns the results of the checks into findings. It is the only place that
// decides how severe a violation is ([Classify]), which violations have one cause ([Causes]),
// and whether a run ([Stand]) or a whole suite ([Report.Evaluate]) fails.
//
// It runs nothing and prints nothing. Package reports publishes its types under their
// original names.
package judge
