package reference

import (
	"context"
	"errors"
	"time"

	"github.com/holdfast-io/holdfast/impl"
)

// name is the identifier of an acquisition.
func (l *Lock) name(own string) string {
	if l.wrong.IdentifierPerObject {
		return l.id
	}
	return own
}

// grant with GrantsOnDoubt treats an unknown outcome as a grant.
func (l *Lock) grant(ctx context.Context, id string, until time.Time) (uint64, error) {
	fence, err := l.twinGrant(ctx, l.name(id), until)
	if l.wrong.GrantsOnDoubt && errors.Is(err, impl.ErrUnknownOutcome) && time.Now().Before(until) {
		return 0, nil
	}
	return fence, err
}

// undo injects the bugs in what a failed acquire leaves behind.
func (l *Lock) undo(ctx context.Context, id string, why error) error {
	late := errors.Is(why, impl.ErrValidityUsedUp)
	switch {
	case l.wrong.NoCleanUp, l.wrong.KeepsLateGrant && late:
		return why
	case l.wrong.CleanUpOnCallersContext && (late || !impl.Classify(why).Definite):
		_, err := l.deleteMine(ctx, "acquire", request{id: id, tries: 2})
		if late && err != nil {
			return impl.ErrUnknownOutcome.With("acquire", l.node, l.key, errors.Join(why, err))
		}
		return why
	}
	return l.twinUndo(ctx, l.name(id), why)
}

// deleteMine with ReleaseTriesOnce leaves the key where its one request was lost.
func (l *Lock) deleteMine(ctx context.Context, op string, r request) (bool, error) {
	if l.wrong.ReleaseTriesOnce && op == "release" {
		r.tries = 1
	}
	return l.twinDeleteMine(ctx, op, r)
}
