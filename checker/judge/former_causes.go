package judge

// formerCauses has the causes that earlier releases gave to an application's findings which now have a cause of their
// own. An entry of a baseline with a former cause goes on accepting such a finding.
var formerCauses = map[string][]string{
	"never-expires":        {"never-recovers"},
	"job-lost":             {"work-interrupted", "write-resent", "interrupted"},
	"queued-before-commit": {"race", "work-interrupted", "interrupted"},
	"claim-ignored":        {"race", "no-common-lock", "interrupted"},
}
