package cli

import "time"

// The names that the program shares with its users and with its child processes.
const (
	exitUsage = 64

	childVerb = "campaign-child"

	onGitHub         = "GITHUB_ACTIONS"
	githubSummary    = "GITHUB_STEP_SUMMARY"
	githubEvent      = "GITHUB_EVENT_NAME"
	passwordVariable = "HOLDFAST_RESOURCE_PASSWORD"
	serversVariable  = "HOLDFAST_SERVERS_PASSWORD"

	unfinishedDir = "unfinished"
	doneFile      = "done.jsonl"
)

// signalDebounce is how long further signals count as part of the first.
const signalDebounce = time.Second

// ciRuns are the variables in which CI services identify a run.
var ciRuns = []string{
	"GITHUB_RUN_ID", "CI_PIPELINE_ID", "BUILDKITE_BUILD_ID", "BUILD_BUILDID", "CIRCLE_PIPELINE_ID", "BUILD_TAG",
}

func formatNames() []string { return []string{"text", "json", "markdown"} }

func gateFormats() []string { return append(formatNames(), "junit") }
