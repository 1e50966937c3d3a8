package mutants

import (
	"github.com/holdfast-io/holdfast/impl/mutants/pubsub"
	"github.com/holdfast-io/holdfast/impl/mutants/signal"
	"github.com/holdfast-io/holdfast/impl/mutants/transaction"
)

// waiters returns the bugs in notifications between clients: signals, messages and watched keys.
func waiters() []Mutant {
	return []Mutant{
		{
			Name: "signal-deleted", TwinOf: "signal",
			About: "a waiter clears the signal list before waiting, and may discard the signal that it needs",
			New:   with(signal.New, signal.Mistakes{DeletesSignal: true}),
		},
		{
			Name: "subscribes-late", TwinOf: "pubsub",
			About: "a waiter does not retry after SUBSCRIBE, so it misses a release that happened in between",
			New:   with(pubsub.New, pubsub.Mistakes{SubscribesLate: true}),
		},
		{
			Name: "watches-late", TwinOf: "transaction",
			About: "release checks the owner before WATCH, so it may delete the next holder's key",
			New:   with(transaction.New, transaction.Mistakes{WatchesLate: true}),
		},
	}
}
