package judge

import (
	"cmp"
	"slices"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/facts"
)

// This file replaces a title by one that suits the step that went wrong. Baselines have stored the first title, so
// the violation keeps it as [checker.Found.FormerTitle].

func retitle(v *checker.Found, title, fix string) {
	former := cmp.Or(v.FormerTitle, v.Title)
	v.Title, v.Fix, v.FormerTitle = title, fix, former
	if title == former {
		v.FormerTitle = ""
	}
}

// suitTitleToSteps keeps a title from naming a step that need not have sent the command.
func suitTitleToSteps(v *checker.Found) {
	steps := StepsOf(*v)
	if steps == "" {
		return
	}
	switch cmp.Or(v.FormerTitle, v.Title) {
	case titleReleaseDeletes, titleAcquireDeletes:
		ofStep := map[Set]string{stepRelease: titleReleaseDeletes, stepAcquire: titleAcquireDeletes}
		retitle(v, cmp.Or(ofStep[steps], checks.Describe(checks.Ownership, checker.ForeignDelete).Title), v.Fix)
	case titleDelayedDelete:
		switch {
		case steps == stepRenew:
			retitle(v, titleExtendDeletes, checks.FixExtendKeepsKey)
		case steps.has(stepRenew):
			retitle(v, titleOwnKey, "")
		default:
			retitle(v, titleDelayedDelete, checks.FixTokenPerAttempt)
		}
	case checks.Describe(checks.Ownership, checker.StaleRelease).Title:
		if steps == stepRenew {
			retitle(v, titleOwnKey, "")
		}
	}
}

// correctTitle gives a described violation the title of its mechanism.
func (v violation) correctTitle() {
	suitTitleToSteps(v.Found)
	if v.Kind == checker.NoGrant && v.Severity == checks.Bug && v.clientsRefuseThemselves() {
		shutOut := checks.Describe(checks.Liveness, checker.ShutOut)
		retitle(v.Found, shutOut.Title, shutOut.Fix)
	}
}

// clientsRefuseThemselves reports whether the waiters' acquires returned "taken" although they had asked no
// server, and never got the lock again. That is the bug of a client that is shut out, if no other client is served.
func (v violation) clientsRefuseThemselves() bool {
	mayHaveOtherCause := func(a *facts.Acquisition) bool {
		isLaterGrant := func(b *facts.Acquisition) bool { return b.Held() && b.DoneIndex > a.DoneIndex }
		mayHaveAsked := len(v.Keys.During(a)) > 0 || v.MayHaveAskedInVain(a)
		hasAskedBefore := len(v.Keys.Of(a.Client, 0, a.InvokeIndex)) > 0
		recovers := slices.ContainsFunc(v.AcquisitionsOf(a.Client), isLaterGrant)
		return a.Code != lockTaken || mayHaveAsked || !hasAskedBefore || recovers
	}
	return len(v.parties) > 0 && v.Complete() && !slices.ContainsFunc(v.parties, mayHaveOtherCause)
}
