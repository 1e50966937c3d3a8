package catalogue

import (
	"github.com/holdfast-io/holdfast/impl"
	mutants "github.com/holdfast-io/holdfast/impl/mutants/redlock"
	"github.com/holdfast-io/holdfast/impl/own"
	"github.com/holdfast-io/holdfast/impl/redlock"
)

// Variants returns Redlock with subsets of its specified safeguards, so that the effect of each can be
// measured. No scenario or command-line group includes them. With only the per-node timeout it is
// the mutant redlock-without-elapsed-check; with the elapsed-time check too, it is redlock.
// redlock+parallel is the original of the mutants that ask their nodes in parallel.
func Variants() []impl.Spec {
	variant := func(name, about string, build impl.New) impl.Spec {
		return own.Redlock().Variant(name, func(e *impl.Spec) { e.About, e.New = about, build })
	}
	timed := func(name, about string, build impl.New) impl.Spec {
		e := variant(name, about, build)
		e.Abilities, e.Drift = []string{impl.AbilityUntil}, redlock.Drift
		return e
	}
	bare := mutants.Mistakes{NoElapsedCheck: true, NoNodeTimeout: true}
	return []impl.Spec{
		variant("redlock-bare", "votes count however late they arrive, and one slow node can take a whole TTL",
			func(env impl.Env) (impl.Lock, error) { return mutants.New(env, bare) }),
		variant("redlock-without-node-timeout", "one slow node can take a whole TTL",
			func(env impl.Env) (impl.Lock, error) { return mutants.New(env, mutants.Mistakes{NoNodeTimeout: true}) }),
		timed("redlock-bare-telling", "redlock-bare with a deadline for the holder, a tenth of the TTL before expiry",
			func(env impl.Env) (impl.Lock, error) { return mutants.NewWithValidity(env, bare) }),
		timed("redlock-telling", "redlock with a deadline for the holder, a tenth of the TTL before expiry", redlock.NewWithValidity),
		variant("redlock+parallel", "redlock that asks all nodes at once, with a new token for each attempt",
			func(env impl.Env) (impl.Lock, error) { return mutants.New(env, mutants.Mistakes{Parallel: true}) }),
	}
}
