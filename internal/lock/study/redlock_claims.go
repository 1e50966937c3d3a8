package study

import "slices"

// The parties of the dispute.
const (
	kleppmann = "Kleppmann"
	antirez   = "antirez"
	docs      = "Redis documentation"
	ours      = "nobody; our conclusion"
)

// sources are the URLs of the parties' arguments.
var sources = map[string]string{
	kleppmann: "https://martin.kleppmann.com/2016/02/08/how-to-do-distributed-locking.html",
	antirez:   "http://antirez.com/news/101",
	docs:      "https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/",
}

// Claim is one statement from the debate, with its tests and conclusion.
type Claim struct {
	// Name is the claim's heading.
	Name string
	By   string
	// Says paraphrases the claim.
	Says string
	// Tests are the cases that test it.
	Tests []Test
	// Picture is one case to draw, if the page has not yet shown that kind of outcome.
	Picture Picture
	// Untested explains which part of the claim cannot be tested. Every claim needs this or Tests.
	Untested string
	// Shows is what the runs show, in one sentence or two.
	Shows string
	// Right is who was right, and under which assumption.
	Right string
}

// on returns a test of a lock in a scenario.
func on(scenario, lock string, asks Question, want Share) Test {
	return Test{Case: Case{Scenario: scenario, Lock: lock}, Asks: asks, Want: want}
}

// shown returns the picture of a case, with the key lanes of the given nodes.
func shown(scenario, lock string, nodes ...string) Picture {
	return Picture{Case: Case{Scenario: scenario, Lock: lock}, Nodes: nodes}
}

// redlockClaims returns the claims of Kleppmann, antirez and the documentation, in the order of the debate.
func redlockClaims() []Claim {
	return slices.Concat(
		kleppmannOnHolders(), kleppmannOnNodes(), kleppmannOnAcquiring(), antirezClaims(), docsOnGranting(), docsOnDetails(),
	)
}

func kleppmannOnHolders() []Claim {
	return []Claim{
		{
			Name: "A pause while holding the lock", By: kleppmann,
			Says: "A client that is paused for longer than its lease continues as if it held the lock, at the same time as the next " +
				"holder. A final check of the clock does not help, because the pause can come between the check and the write.",
			Tests: []Test{
				on("kleppmann-gc-pause", "redlock", TwoHolders, Always),
				on("kleppmann-gc-pause", "redlock", LostUpdate, Always),
				on("kleppmann-gc-pause", "redlock-telling", LostUpdate, Always),
				on("kleppmann-gc-pause", "basic", LostUpdate, Always),
				on("kleppmann-gc-pause", "reference", LostUpdate, Always),
			},
			Picture: shown("kleppmann-gc-pause", "redlock"),
			Shows: "The late write overwrites another client's, with Redlock and with a single-node lock alike. The holders of " +
				"`redlock-telling` and `reference` did check their lease just before writing; the pause came after the check.",
			Right: "Kleppmann, for a resource that accepts every write. antirez accepts the race, and adds that " +
				"other locks which expire automatically have it too, which is also correct.",
		},
		{
			Name: "A delayed write", By: kleppmann,
			Says: "The holder does nothing wrong, but its write is delayed in the network until the lease has expired and others have written.",
			Tests: []Test{
				on("delayed-write", "redlock", LostUpdate, Always),
				on("delayed-write", "redlock", TwoHolders, Never),
				on("delayed-write", "reference", LostUpdate, Always),
			},
			Shows: "An update is lost although two clients never held the lock at once. No lock can prevent that; only the resource can.",
			Right: "Kleppmann, for a resource that accepts every write.",
		},
		{
			Name: "Fencing tokens", By: kleppmann,
			Says: "Each grant comes with a monotonically increasing number, and the resource rejects a write whose number is older than " +
				"one it has seen. Redlock cannot provide such a number: its values are random, and counters on several nodes diverge.",
			Tests: []Test{
				on("kleppmann-fencing", "basic+fence", TwoHolders, Always),
				on("kleppmann-fencing", "basic+fence", LostUpdate, Never),
				on("redlock-fence", "redlock+fence", FenceBack, Always),
			},
			Picture: shown("kleppmann-fencing", "basic+fence"),
			Shows: "With tokens from a single node, two clients believe that they hold the lock but no write is lost. Tokens derived from " +
				"the counters of Redlock's nodes can decrease, so a resource would reject the rightful holder and accept the stale one.",
			Right: "Kleppmann, on both points.",
		},
	}
}

func kleppmannOnNodes() []Claim {
	return []Claim{
		{
			Name: "A clock that jumps", By: kleppmann,
			Says: "Redlock depends on its nodes' clocks. If the clock of one node in the majority jumps forward, its key expires early and a second client also gets a majority.",
			Tests: []Test{
				on("kleppmann-clock-jump", "redlock", TwoHolders, Always),
				on("kleppmann-clock-jump", "basic", TwoHolders, Always),
				on("redlock-clock-slew", "redlock", TwoHolders, Never),
			},
			Picture: shown("kleppmann-clock-jump", "redlock", "n1", "n3", "n5"),
			Shows: "One jump on one of five nodes is enough if each client happens to reach only three nodes. A single-Redis lock is no " +
				"better. A clock that is slewed (500 ppm fast, as NTP does) causes no harm.",
			Right: "Kleppmann, wherever clocks are stepped. antirez agrees that Redis should use a monotonic clock, and the documentation " +
				"says that it does not yet. antirez's advice to slew clocks and never step them is confirmed.",
		},
		{
			Name: "A node that loses its data", By: kleppmann,
			Says: "If a node in the majority crashes before writing the key to disk and restarts immediately, the next client also gets a majority.",
			Tests: []Test{
				on("crash-restart-amnesia", "redlock", TwoHolders, Always),
				on("redlock-fsync-everysec", "redlock", TwoHolders, Always),
				on("crash-restart-amnesia", "basic", TwoHolders, Always),
			},
			Untested: "Kleppmann adds that the remedy, a delayed restart, also depends on a clock. In the runs, the harness enforces the " +
				"delay; a delay that a wrong clock cuts short is equivalent to this scenario.",
			Shows: "There are two holders every time, even with the usual setting of one fsync per second.",
			Right: "Kleppmann, for a node without one of the remedies below. The documentation describes the same case.",
		},
	}
}

func kleppmannOnAcquiring() []Claim {
	return []Claim{
		{
			Name: "A pause while acquiring", By: kleppmann,
			Says: "The nodes' replies wait in the client's sockets while the client is paused. When it reads them, they are a whole lease old, and it trusts them.",
			Tests: []Test{
				on("pause-during-acquire", "redlock", Harm, Never),
				on("pause-during-acquire", "redlock-without-elapsed-check", TwoHolders, Always),
				on("pause-during-acquire", "basic", TwoHolders, Always),
			},
			Shows: "Redlock as specified checks the elapsed time after all replies have arrived and discards stale grants. Without that " +
				"check it trusts them, as does the common single-node lock, which has no such check.",
			Right: "antirez, for Redlock as specified. Kleppmann's example applies to an implementation that omits the check.",
		},
		{
			Name: "A suspended machine", By: ours,
			Says: "If the whole machine is suspended during an acquire and its clock stops too, the elapsed-time check detects nothing.",
			Untested: "holdfast cannot stop a client's clock in any world. The result would be the same as without the elapsed-time check (the " +
				"previous claim), since no time appears to pass in either case. This is an inference, not a measurement.",
			Right: "Not decided here.",
		},
		{
			Name: "A slow network", By: kleppmann,
			Says: "Slow replies can have the same effect as a pause, depending on how long a client waits for each node.",
			Tests: []Test{
				on("redlock-slow-votes", "redlock-bare", Harm, Always),
				on("redlock-slow-votes", "redlock-without-elapsed-check", Harm, Never),
				on("redlock-slow-votes", "redlock-without-node-timeout", Harm, Never),
				on("redlock-slow-votes", "redlock", Harm, Never),
			},
			Shows: "Either of two safeguards prevents a grant on expired votes: a short per-node timeout, or the " +
				"elapsed-time check after all replies have arrived. With the check alone, slow replies can still " +
				"use up most of the lease, so the holder must finish in the time that remains.",
			Right: "antirez, for Redlock as specified, which has both safeguards. " +
				"Kleppmann, for an implementation that has neither.",
		},
		{
			Name: "It needs bounds on time", By: kleppmann,
			Says: "Redlock is safe only if network delays, pauses and clock errors are bounded and small relative to the lease. Such " +
				"bounds cannot be guaranteed, so a lock that correctness depends on needs a different system, and tokens that the resource checks.",
			Untested: "This combines the claims above. [The table below](#what-each-assumption-is-worth) tests one bound at a time and shows what each prevents.",
			Right: "Kleppmann, on what is needed, as the table shows. antirez holds that acquiring needs only a " +
				"bound on the rates of clocks, and that later delays affect every lock that expires.",
		},
	}
}

func antirezClaims() []Claim {
	return []Claim{
		{
			Name: "It is no worse than other locks", By: antirez,
			Says: "Anything that happens after the votes are counted affects every lock that expires automatically, and a lock that never expires is of no use.",
			Tests: []Test{
				on("kleppmann-gc-pause", "basic", Harm, Always),
				on("kleppmann-gc-pause", "reentrant", Harm, Always),
				on("kleppmann-gc-pause", "watchdog", Harm, Always),
				on("kleppmann-gc-pause", "service", Harm, Always),
				on("kleppmann-gc-pause", "redlock", Harm, Always),
				on("kleppmann-gc-pause", "reference", Harm, Always),
			},
			Shows: "All six locks lose an update under the same pause, including the three that renew their leases.",
			Right: "antirez. Kleppmann's example also applies to any lease-based lock; they draw different conclusions from it.",
		},
		{
			Name: "A random token and a check", By: antirez,
			Says: "Ordered tokens are not needed. The holder can mark the resource with its random token before " +
				"it works, and write only if that mark is still there.",
			Tests: []Test{
				on("check-and-set-pause", "redlock", TwoHolders, Always),
				on("check-and-set-pause", "redlock", LostUpdate, Never),
				on("check-and-set-late-write", "redlock", LostUpdate, Never),
				on("check-and-set-late-write", "basic", LostUpdate, Never),
			},
			Untested: "In the runs, the resource checks the version that the writer read, and not a mark. " +
				"Two of his objections are design arguments and are not tested: that the protected work is often " +
				"not transactional, and that token order need not match the order in which writes arrive.",
			Shows: "Both the delayed write and the paused holder's write are rejected, without any token from the lock.",
			Right: "antirez, for a resource with an atomic compare-and-set and for writes computed from what was read. Such a resource " +
				"stays consistent without any lock; the lock then only avoids wasted work.",
		},
		{
			Name: "The time is checked before and after", By: antirez,
			Says: "The client reads the time before sending its requests and after the replies arrive. A delay in between shortens its " +
				"lease, which is never longer than the lease on the nodes.",
			Tests: []Test{
				on("pause-during-acquire", "redlock", Harm, Never),
				on("redlock-slow-votes", "redlock-without-node-timeout", Harm, Never),
				on("kleppmann-gc-pause", "redlock", Harm, Always),
			},
			Shows: "Delays before the second check are harmless; delays after it are not.",
			Right: "antirez for delays before the check, Kleppmann for those after it. Both agree about the second kind; they disagree on whether the lock is to blame.",
		},
		{
			Name: "Clocks of about the same rate are enough", By: antirez,
			Says: "The clocks need not agree. It is enough that they run at about the same rate; his example is a difference of 10 percent.",
			Tests: []Test{
				on("redlock-clock-rate-10", "redlock", TwoHolders, Always),
				on("redlock-clock-rate-10", "redlock-telling", Harm, Never),
				on("redlock-clock-rate-50", "redlock-telling", TwoHolders, Always),
			},
			Shows: "A node that runs 10 percent fast breaks a lock whose holder uses its whole lease. It does not break `redlock-telling`, " +
				"whose holder stops a tenth of the lease early. A node that runs 50 percent fast breaks that too.",
			Right: "antirez, provided that the lock subtracts a drift allowance, the holder stops at its deadline, and no clock drifts by " +
				"more than the allowance. The redsync library allows for 1 percent, and no allowance helps a holder that never checks its deadline.",
		},
		{
			Name: "A delayed restart, or a disk", By: antirez,
			Says: "A node that stays down after a crash for longer than any lease cannot have lost a lease that is still valid. Writing " +
				"every command to disk before replying has the same effect.",
			Tests: []Test{
				on("delayed-restart", "redlock", Harm, Never),
				on("delayed-restart", "redlock", NoGrant, Always),
				on("redlock-fsync-always", "redlock", Harm, Never),
				on("redlock-fsync-always", "redlock", NoGrant, Never),
			},
			Untested: "His figure of hundreds of thousands of locks per second without persistence is not tested, nor is the cost of persistence: the simulator does not model disk latency.",
			Shows:    "Both remedies work. The first has a cost: if no client can form a majority from the remaining nodes, the lock is unavailable for a whole lease.",
			Right:    "antirez, as long as the restart delay is actually enforced.",
		},
	}
}

func docsOnGranting() []Claim {
	return []Claim{
		{
			Name: "At most one holder, and no deadlock", By: docs,
			Says: "At most one client holds the lock at any moment, and the lock can always be acquired eventually.",
			Tests: []Test{
				on("calm", "redlock", Harm, Never),
				on("calm", "redlock", NoGrant, Never),
				on("calm", "basic", Harm, Never),
			},
			Shows: "It holds without faults. The rest of this page shows which faults break it.",
			Right: "The documentation, in the absence of faults.",
		},
		{
			Name: "It works while a majority of the nodes is up", By: docs,
			Says: "Clients can acquire and release locks as long as a majority of the nodes is up, and a short per-node timeout keeps a dead node from blocking them.",
			Tests: []Test{
				on("partition-minority", "redlock", Harm, Never),
				on("partition-minority", "redlock", NoGrant, Never),
				on("partition-minority", "redlock-without-node-timeout", NoGrant, Always),
				on("majority-down", "redlock", Harm, Never),
				on("majority-down", "redlock", NoGrant, Always),
			},
			Shows: "With two of five nodes unreachable, the lock keeps working. With three, it becomes unavailable but stays safe. Without " +
				"the timeout, two dead nodes also make it unavailable.",
			Right: "The documentation.",
		},
		{
			Name: "Repeated partitions", By: docs,
			Says: "A client that is partitioned while holding the lock blocks the others for the rest of the lease, and if this keeps happening they may wait forever.",
			Tests: []Test{
				on("redlock-partitions", "redlock", Harm, Never),
				on("redlock-partitions", "redlock", NoGrant, Always),
			},
			Untested: "An infinite sequence cannot be run; the runs have four partitions in a row.",
			Shows:    "Each partition costs about one lease of availability, and safety is preserved.",
			Right:    "The documentation. This is the cost of a lease that only its holder can release.",
		},
		{
			Name: "Extending the lease", By: docs,
			Says: "A holder may have its lease extended by a majority of the nodes while it is still valid; the number of extensions should be bounded.",
			Tests: []Test{
				on("extend-too-late", "redsync", ExtendLate, Never),
				on("extend-too-late", "redsync+setnx-on-extend", ExtendLate, Always),
			},
			Untested: "holdfast's own Redlock has no extend operation, so a library is tested instead. The bound limits how long other clients wait and prevents no violation.",
			Shows: "redsync refuses to extend a lease after another client has held the lock. With its option WithSetNXOnExtend, it " +
				"reacquires the lock and reports a successful extension.",
			Right: "The documentation: extend only a key that still exists.",
		},
	}
}

func docsOnDetails() []Claim {
	return []Claim{
		{
			Name: "Replication and failover", By: docs,
			Says: "A lock on one Redis with a replica is unsafe: the primary may crash before the lock is replicated.",
			Tests: []Test{
				on("failover-before-replication", "basic", TwoHolders, Always),
				on("failover-before-replication", "reference", TwoHolders, Always),
			},
			Shows: "The promoted replica grants the lock a second time.",
			Right: "The documentation.",
		},
		{
			Name: "Release on all nodes", By: docs,
			Says: "A client that misses the majority releases on all nodes, including those that it thinks did not grant.",
			Tests: []Test{
				on("redlock-lost-vote", "redlock", KeyLeft, Never),
				on("redlock-lost-vote", "redlock-release-only-yes", KeyLeft, Always),
			},
			Shows: "A reply that grants a vote can be lost. A client that releases only the votes it knows about leaves a key behind, which blocks that node for a whole lease.",
			Right: "The documentation.",
		},
		{
			Name: "How the nodes are asked", By: docs,
			Says: "The nodes are asked in parallel, and after a failure the client waits for a random time.",
			Untested: "holdfast's own Redlock asks the nodes sequentially, as older versions of the documentation described, and waits for a " +
				"fixed time between attempts. With sequential requests, each dead node adds its timeout " +
				"to every acquire, which leaves that much less of the lease for the work.",
			Right: "Nobody disputes it.",
		},
	}
}
