package study

import "fmt"

// The findings of this file need real servers, so the study does not run them. The tests in tests/bounds do.

// rule writes the condition under which Redlock is safe.
func (p *page) rule() {
	p.heading(2, "The rule")
	p.text("Redlock keeps out a second holder if the longest hold ends before the first vote can disappear:")
	p.block("text",
		"acquire + work + pause + late message  <  (TTL - clock step) / (1 + clock rate)",
		"                                  and  <  the downtime of a node that can lose data",
	)
	p.text("Use the largest value that you expect of each, and add up the faults that can strike one hold. With " +
		"five nodes, an acquire of 0.1 s, work of 5 s, pauses of 4 s and clock steps of 2 s, the TTL must " +
		"exceed 11.1 s. At 10 s, the lock survives either fault alone, and both together give two holders and a" +
		" lost write.")
	p.text("![The work and the pauses that Redlock survives with a TTL of 10 s]" +
		"(../../docs/pictures/safe-region.png)")
	p.list(
		"**Acquire** includes the wait for nodes that do not answer: 50 ms for each in `redlock`, and 5 s in "+
			"[redsync](#a-silent-minority-costs-redsync-one-read-timeout).",
		"**A node can lose data** in a loss of power unless it has `appendfsync always`, "+
			"and in any restart without an AOF.",
		"Every attempt needs [a new random value](#a-late-release-breaks-a-lock-that-reuses-its-value), "+
			"or no TTL is enough.",
		"If you cannot bound these values, no lease is enough. Issue fencing tokens from a single source "+
			"(Redlock's per-node counters are not one), and have the resource reject stale tokens.",
	)
	p.text("The rule is for a holder that does not renew its lease. For the limits of any lock, [search within " +
		"your own bounds](../../docs/bounds.md):")
	p.block("sh", "holdfast explore --print-bounds > bounds.yaml", "holdfast explore redlock --within bounds.yaml")
	p.oddNodes()
	p.lateRelease()
	p.silentMinority()
}

// experimentLink returns a link to a scenario of tests/bounds.
func experimentLink(name string) string {
	return fmt.Sprintf("[%s](../../tests/bounds/testdata/%s.yaml)", name, name)
}

// onRealServers adds the command that runs a scenario of tests/bounds.
func (p *page) onRealServers(name string) {
	p.block("sh", fmt.Sprintf("holdfast run tests/bounds/testdata/%s.yaml --ttl 10s --on process", name))
}

func (p *page) oddNodes() {
	p.heading(3, "Five nodes are no safer than one")
	p.text("Contention or a partition can leave a holder with a bare majority. With an odd number of nodes, the " +
		"next client then needs only one of its votes, so one node's clock or memory decides. The example " +
		"above, on redis-server 7.0.15:")
	p.table([]string{"scenario", "lock", "TTL of 10 s", "TTL of 12 s"}, [][]string{
		{experimentLink("one-node"), "`basic`", "two holders, a lost write", "no harm"},
		{experimentLink("five-nodes"), "`redlock`", "two holders, a lost write", "no harm"},
		{experimentLink("four-nodes"), "`redlock`", "no harm", "not run"},
	})
	p.onRealServers("five-nodes")
	p.text("Two majorities of an even number share two nodes, so a step or a crash must strike both. What five " +
		"nodes add is availability: the lock works while two are down, without a failover that could lose a " +
		"grant.")
}

func (p *page) lateRelease() {
	p.heading(3, "A late release breaks a lock that reuses its value")
	p.text("A client gives up on a release to one node, and takes the lock again. The release then arrives and " +
		"deletes the new vote. If the holder has a bare majority, the next client gets in. " +
		experimentLink("late-release") + " on real servers:")
	p.table([]string{"lock", "the release is late by", "TTL", "result"}, [][]string{
		{"`redlock`", "35 ms", "10 s", "no harm"},
		{"`redlock`", "65 ms or 100 ms", "10 s", "two holders, a lost write"},
		{"`redlock`", "100 ms", "1 h", "two holders, a lost write"},
		{"`redlock` with a new value for each attempt", "100 ms", "10 s", "no harm"},
	})
	p.onRealServers("late-release")
	p.text("**The cause is the implementation, not the algorithm.** The documentation requires a value that is " +
		"unique to each request. The built-in `redlock` is a port of a commonly copied design, which has one " +
		"value for each lock object. Its timeout of 50 ms for a node, which holdfast chose, only sets how late " +
		"the release must be.")
}

func (p *page) silentMinority() {
	p.heading(3, "A silent minority costs redsync one read timeout")
	p.text("If two of five nodes stop answering, redsync v4.16.0 has its majority at once, but waits for the other" +
		" two while its lease runs. " +
		experimentLink("silent-minority") + " on real servers:")
	p.table([]string{"options", "TTL", "the acquire takes"}, [][]string{
		{"a read timeout of 5 s, the default from go-redis v9.22 on", "10 s or 30 s", "5.0 s"},
		{"a read timeout of 3 s, the earlier default", "10 s", "3.0 s"},
		{"go-redis's `ContextTimeoutEnabled`", "10 s", "0.5 s"},
		{"redsync's `WithFailFast`", "10 s", "less than 0.1 s"},
	})
	p.onRealServers("silent-minority")
	p.text("**The cause is the implementation, not the algorithm.** redsync limits the wait to a twentieth of the " +
		"TTL by a context, whose deadline go-redis does not apply to a read by default. So the wait is the read" +
		" timeout, whatever the TTL. holdfast sets it to 5 s for every version of go-redis, which is half of a " +
		"lease of 10 s. `Until` accounts for the wait; a holder that assumes a whole TTL does not. Set " +
		"`ContextTimeoutEnabled`, because `WithFailFast` can leave a bare majority even when all nodes are " +
		"healthy.")
}
