//go:build linux && long

package speed

import "github.com/holdfast-io/holdfast/checker/judge"

// group is a feature with its two inputs, which head the columns.
type group struct {
	title, small, large string
	rows                []row
}

// row is a feature through one interface, or with one peer. It may lack the large command.
type row struct {
	// through is a key of [places].
	through, feature string
	small, large     command
}

func (r row) name() string { return r.through + "/" + r.feature }

// testFailed is the exit code of each test runner after a finding.
const testFailed = 1

// coupons are the arguments that test examples/coupons, up to the name of its module.
const coupons = `--request 'curl -s -X POST localhost:$PORT/coupons/7' --once 'redeemed 7' -- python3 -m gunicorn `

const receipts = `--request 'curl -s -X POST localhost:$PORT/orders/7/pay' --once 'sent receipt \d+' --procfile `

const goTest = "go test -count 1 -run "

func passes(script, want string) command { return command{script, judge.ExitExpected, want} }

func finds(script, want string) command { return command{script, judge.ExitViolation, want} }

func fails(script, want string) command { return command{script, testFailed, want} }

// The patterns of the results.
const (
	passed    = `PASSED .*no bugs found`
	oneRun    = `PASSED .*\(1 run\b`
	oneBug    = `FAILED .*\b1 bug\b`
	soldTwice = `the last item was sold twice`
)

// runCommand runs the two scenarios with the command.
func runCommand(through, flags string) row {
	const run = "holdfast run --lock redlock --ttl 10s "
	return row{through, "run",
		passes(run+flags+"kleppmann-gc-pause", `VIOLATION .*lost-update .*as expected`),
		passes(run+flags+"./busy.yaml", `PASS .*as expected`)}
}

// runTest runs the two scenarios with a test that reads SCENARIO.
func runTest(through, test string) row {
	return row{through, "run",
		passes("SCENARIO=kleppmann-gc-pause "+test, oneRun), passes(`SCENARIO="$INPUTS/busy.yaml" `+test, oneRun)}
}

func (p userPackage) run() row { return runTest(p.name, p.command(variant(p.LockFile, "Scenario"))) }

func (p userPackage) gate() row {
	test := p.command(p.LockFile)
	return row{p.name, "gate", passes("HOLDFAST_QUICK=1 "+test, passed), passes(test, passed)}
}

// library has no whole suite, which would take longer than the rest of the table.
func (p userPackage) library(code int, want string) row {
	quick := command{"HOLDFAST_QUICK=1 " + p.command(p.libraryTest), code, want}
	return row{through: p.name, feature: "library", small: quick}
}

func (p userPackage) application() row {
	return row{p.name, "application",
		fails("HOLDFAST_QUICK=1 "+p.command(p.AppFile), soldTwice),
		passes("HOLDFAST_QUICK=1 "+p.command(variant(p.AppFile, "Fixed")), passed)}
}

func example(name, broken, fixed string) row {
	test := "cd " + name + " && holdfast test --quick "
	return row{"command", name, finds(test+"--first "+broken, oneBug), passes(test+fixed, passed)}
}

var groups = []group{
	{"One scenario", "`kleppmann-gc-pause`", "[8 clients, 2 minutes](../tests/speed/testdata/inputs/busy.yaml)", []row{
		runCommand("command", ""),
		runCommand(realTime, "--on process "),
		runTest("go", goTest+"Scenario"),
		pytest.run(), node.run(), junit.run(),
	}},
	{"Random faults, 10 minutes", "one lock", "five locks, without and with tokens", []row{
		{"command", "random",
			finds("holdfast run random-faults --lock redlock", oneBug),
			passes("holdfast run random-faults", `NO NEW BUGS`)},
		{through: "go", feature: "random", small: fails("SCENARIO=random-faults "+goTest+"Scenario", oneBug)},
	}},
	{"The first bug in a mutant", "of `basic`", "of `redlock`", []row{
		{"command", "first",
			finds("holdfast gate --quick --first --lock release-without-owner-check", `BUG +release deletes another`),
			finds("holdfast gate --quick --first --lock redlock-quorum-half", `BUG .*votes of a majority`)},
	}},
	{"The gate", "quick", "whole", []row{
		{"command", "gate",
			finds("holdfast gate --quick --lock redlock", oneBug),
			finds("holdfast gate --lock redlock", oneBug)},
		{"go", "gate", fails(goTest+"Gate -short", oneBug), fails(goTest+"Gate", oneBug)},
		{through: "go", feature: "processes", small: fails("HOLDFAST_PROCESSES=1 "+goTest+"Gate -short", oneBug)},
		pytest.gate(), node.gate(), junit.gate(),
		pytest.library(judge.ExitExpected, passed), node.library(judge.ExitExpected, passed),
		junit.library(testFailed, oneBug), // after a lost reply, Redisson counts a hold too many
	}},
	{"Within bounds", "the README's", "[the guide's](bounds.md#state-your-bounds)", []row{
		{"command", "within",
			finds("holdfast explore redlock --within bounds.yaml --alternatives ''", `(?s)UNSAFE .*Options`),
			finds("holdfast explore redlock --within deployment.yaml --alternatives ''", `(?s)UNSAFE .*Options`)},
		{through: "command", feature: "alternatives",
			small: finds("holdfast explore redlock --within bounds.yaml", `(?s)UNSAFE .*Sentinel.*etcd.*PostgreSQL`)},
		{"go", "within",
			fails(`BOUNDS="$INPUTS/bounds.yaml" `+goTest+"Within", `UNSAFE `),
			fails(`BOUNDS="$INPUTS/deployment.yaml" `+goTest+"Within", `UNSAFE `)},
	}},
	{"Risk", "10 holds", "80 holds, the default", []row{
		{"command", "risk",
			passes("holdfast risk risk.yaml --lock redlock --holds 10", `Two clients hold redlock at once about`),
			passes("holdfast risk risk.yaml --lock redlock", `Two clients hold redlock at once about`)},
	}},
	{"A foreign history", "1,000 calls", "50,000 calls", []row{
		{"command", "check",
			passes("holdfast check 1000.jsonl", `(?s)PASS .*calls: 1000\b`),
			passes("holdfast check 50000.jsonl", `(?s)PASS .*calls: 50000\b`)},
		{"porcupine", "check",
			passes("./porcupine 1000.jsonl", `linearizable: true, calls: 1000\b`),
			passes("./porcupine 50000.jsonl", `linearizable: true, calls: 50000\b`)},
	}},
	{"An application", "the first bug", "a quick pass", []row{
		example("coupons", coupons+"broken:app", coupons+"fixed:app"),
		example("receipts", receipts+"Procfile.broken", receipts+"Procfile.fixed"),
		{"go", "application", fails(goTest+"BrokenShop", soldTwice), passes(goTest+"FixedShop", passed)},
		pytest.application(), node.application(), junit.application(),
	}},
}
