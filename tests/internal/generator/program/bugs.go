package program

// Bug is a mistake that can be planted in a program. Its causes are model-labelled, from docs/causes.md.
type Bug struct {
	// Causes name the mistake. Consequences may also be true of a program that has it.
	Causes, Consequences []string
	// fits reports whether a program has the code that the bug changes. It is nil if every program does.
	fits func(Spec, lock) bool
}

const (
	racyAcquire      = "racy-acquire"
	noExpiry         = "no-expiry"
	splitExpire      = "split-expire"
	blindRelease     = "blind-release"
	racyRelease      = "racy-release"
	releaseOnRefusal = "release-on-refusal"
	stealOnTimeout   = "steal-on-timeout"
	workOnTimeout    = "work-on-timeout"
	failOpen         = "fail-open"
	staleRead        = "stale-read"
	earlyRelease     = "early-release"
	ownKey           = "own-key"
	shortLease       = "short-lease"
	renewerDies      = "renewer-dies"
	blindRenew       = "blind-renew"
	lossIgnored      = "loss-ignored"
	tornWrite        = "torn-write"
	resend           = "resend"
	unmarked         = "unmarked"
)

// Bugs has the values of the dimension "bug".
var Bugs = map[string]Bug{
	racyAcquire: {
		Causes:       []string{"lock-overwritten"},
		Consequences: []string{"foreign-release", "foreign-extension"},
		fits:         func(_ Spec, l lock) bool { return l.racy.Test != "" },
	},
	noExpiry: {
		Causes:       []string{"never-expires", "never-recovers"},
		Consequences: []string{"waits-forever"},
		fits:         func(s Spec, l lock) bool { return l.forever.Test != "" && s.Renew == None && !s.verifies() },
	},
	splitExpire: {
		Causes:       []string{"never-expires", "never-recovers"},
		Consequences: []string{"waits-forever", "foreign-extension"},
		fits:         func(_ Spec, l lock) bool { return l.split.Test != "" },
	},
	blindRelease: {
		Causes: []string{"foreign-release"},
		fits:   func(_ Spec, l lock) bool { return l.remove != "" },
	},
	racyRelease: {
		Causes: []string{"foreign-release"},
		fits:   func(_ Spec, l lock) bool { return l.remove != "" },
	},
	releaseOnRefusal: {
		Causes: []string{"foreign-release"},
		fits:   func(s Spec, l lock) bool { return l.remove != "" && s.Wait != "poll" },
	},
	stealOnTimeout: {
		Causes: []string{"foreign-release", "lock-overwritten"},
		fits:   func(s Spec, l lock) bool { return l.remove != "" && s.Wait == "timeout" },
	},
	workOnTimeout: {
		Causes: []string{"write-without-lock"},
		fits:   func(s Spec, _ lock) bool { return s.Wait == "timeout" },
	},
	failOpen:     {Causes: []string{"write-without-lock"}},
	staleRead:    {Causes: []string{"stale-read"}},
	earlyRelease: {Causes: []string{"write-after-release"}},
	ownKey:       {Causes: []string{"different-locks", "no-common-lock"}},
	shortLease: {
		Causes: []string{"work-outlasts-lease"},
		fits:   func(s Spec, _ lock) bool { return !s.verifies() },
	},
	renewerDies: {
		Causes: []string{"renewal-stops", "renewal-ends-early"},
		fits:   func(s Spec, _ lock) bool { return s.Renew == "watchdog" && s.Length == "long" && !s.verifies() },
	},
	blindRenew: {
		Causes: []string{"foreign-extension"},
		fits:   func(s Spec, l lock) bool { return l.prolong != "" && s.Length == "long" },
	},
	lossIgnored: {
		Causes: []string{"loss-ignored"},
		fits:   func(s Spec, _ lock) bool { return s.verifies() },
	},
	tornWrite: {Causes: []string{"work-interrupted"}},
	resend: {
		Causes: []string{"write-resent", "work-interrupted"},
		fits:   func(_ Spec, l lock) bool { return !l.endsWithSession },
	},
	unmarked: {
		Causes: []string{"rerun-after-release"},
		fits:   func(s Spec, _ lock) bool { return s.Store == "marker" && s.Marker == None && !s.Loops() },
	},
}
