package redlock

import (
	"context"
	"slices"
	"sync"

	"github.com/holdfast-io/holdfast/impl"
)

// renewIdentifier gives an attempt of a parallel lock a token of its own. The lock must be the acquire's copy.
func (l *Lock) renewIdentifier() {
	vote := slices.Clone(l.vote)
	id := impl.NewIdentifier()
	vote[slices.Index(vote, any(l.id))] = id
	l.id, l.vote = id, vote
}

// poll asks the nodes in parallel if that is selected.
func (l *Lock) poll(ctx context.Context) poll {
	if !l.wrong.Parallel {
		return l.twinPoll(ctx)
	}
	answers := make([]poll, len(l.nodes))
	var asking sync.WaitGroup
	for i := range l.nodes {
		one := *l
		one.nodes = l.nodes[i : i+1]
		asking.Go(func() { answers[i] = one.twinPoll(ctx) })
	}
	asking.Wait()
	var all poll
	for _, p := range answers {
		all.yes, all.errors = append(all.yes, p.yes...), append(all.errors, p.errors...)
	}
	return all
}

// releaseOn releases on the nodes in parallel if that is selected.
func (l *Lock) releaseOn(ctx context.Context, nodes []node) {
	if !l.wrong.Parallel {
		l.twinReleaseOn(ctx, nodes)
		return
	}
	var releasing sync.WaitGroup
	for i := range nodes {
		releasing.Go(func() { l.twinReleaseOn(ctx, nodes[i:i+1]) })
	}
	releasing.Wait()
}
