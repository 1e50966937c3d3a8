package bounds

import (
	"context"
	"errors"
	"math"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/world/leases"
)

// reach is the number of TTLs up to which a limit is searched.
const reach = 4

// maxRounds is the number of harmful plans after which a limit counts as not converging.
const maxRounds = 12

// rivalTimePerNode is about how long a rival needs on each node to get in and to read. Where near misses
// cannot be seen, a limit keeps that distance.
const rivalTimePerNode = 3 * time.Millisecond

// grain is the unit to which a limit is rounded.
const grain = 10 * time.Millisecond

// AddLimits adds the limits of the given dimensions, or of all that the bounds set, to each answer that
// is not unknown.
func (s *Search) AddLimits(ctx context.Context, r *Result, dimensions ...Dimension) {
	if len(dimensions) == 0 {
		dimensions = r.Bounds.Effective()
	}
	if s.lock.Spec.FixedTTL > 0 {
		dimensions = slices.DeleteFunc(slices.Clone(dimensions), func(d Dimension) bool { return d == TTL })
	}
	before := s.runs
	for _, d := range dimensions {
		for i := range r.Answers {
			a := &r.Answers[i]
			if _, isKnown := a.Limit(d); isKnown || a.Verdict == Unknown {
				continue
			}
			if limit := s.Limit(ctx, r.Bounds, a.Harm, d); ctx.Err() == nil {
				a.Limits = append(a.Limits, limit)
			}
		}
	}
	s.account(ctx, r, before)
}

// Limit returns the value of one bound at which the answer changes while the others stay: how far it must
// shrink if the bounds are unsafe, and how far it may grow if not.
func (s *Search) Limit(ctx context.Context, b Bounds, harm Harm, d Dimension) Limit {
	l := limitSearch{Search: s, harm: harm, dimension: d}
	var deployed deployment
	deployed, l.bounds = s.lock.deploy(b)
	l.ttls = leases.Granted(deployed.topology)
	switch sc, calm, err := s.calm(ctx, b, freeLock); {
	case err != nil: // the search reports it
	case d == TTL && l.ttls.Unit > grain:
		l.step = l.ttls.Unit.Seconds()
	case calm.isUntraced:
		l.allowance = l.unit(pollInterval)
	case !calm.hasLease:
		l.allowance = l.unit(precision)
	case !sc.seesNearMisses(calm, harm):
		l.allowance = l.unit(time.Duration(sc.voters()) * rivalTimePerNode)
	}
	limit := Limit{Bound: d, Yours: l.bounds.Get(d)}
	var err error
	if limit.Status, limit.Value, err = l.run(ctx); err != nil {
		limit.Status, limit.Value, limit.Reason = LimitUnknown, 0, reasonOf(ctx, err)
	}
	return limit
}

// limitSearch is the search for one limit.
type limitSearch struct {
	*Search
	bounds    Bounds
	harm      Harm
	dimension Dimension
	// allowance is the distance that the limit keeps from the last harmless value.
	allowance float64
	// ttls are the TTLs that the servers grant.
	ttls leases.Range
	// step is the unit of which every value must be a multiple, or 0.
	step float64
}

// possible rounds a value up to one that the lock accepts.
func (l limitSearch) possible(value float64) float64 {
	if l.step == 0 {
		return value
	}
	return math.Ceil(value/l.step) * l.step
}

// unit converts a time to the unit of the dimension. A rate takes effect over one TTL.
func (l limitSearch) unit(d time.Duration) float64 {
	if l.dimension == ClockRate {
		return d.Seconds() / l.bounds.TTL.Seconds()
	}
	return d.Seconds()
}

// ends returns the mildest and the harshest value that is searched. The range includes the bound itself.
func (l limitSearch) ends() (mildest, harshest float64) {
	yours := l.bounds.Get(l.dimension)
	least, most := time.Millisecond.Seconds(), max((reach*l.bounds.TTL).Seconds(), yours)
	switch l.dimension {
	case ClockRate:
		return 0, max(1, yours)
	case TTL:
		least = max(min(1, yours/reach), l.lock.Spec.MinHold.Seconds(), min(yours, MinTTL.Seconds()))
		return min(most, l.ttls.Most.Seconds()), l.possible(max(least, l.ttls.Least.Seconds()))
	case Work:
		return precision.Seconds(), most
	case CrashDowntime, FailoverDowntime:
		return most, 0
	}
	return min(least, yours), most
}

func (l limitSearch) findHarmAt(ctx context.Context, value float64) (*evidence, error) {
	return l.findHarm(ctx, l.bounds.With(l.dimension, value), l.harm)
}

func (l limitSearch) run(ctx context.Context) (LimitStatus, float64, error) {
	yours := l.bounds.Get(l.dimension)
	mildest, harshest := l.ends()
	found, err := l.findHarmAt(ctx, yours)
	if err != nil {
		return "", 0, err
	}
	if found != nil {
		return l.narrow(ctx, found.plan, yours, mildest, false)
	}
	// The bound grows in steps, because a fault far beyond a timeout may do no harm.
	harmless := yours
	for _, share := range []float64{0.05, 0.25, 1} {
		value := l.possible(yours + (harshest-yours)*share)
		switch found, err := l.findHarmAt(ctx, value); {
		case errors.Is(err, errNeverGranted): // the TTL is too short for the lock to be granted at all
			return LimitNone, harmless, nil
		case err != nil:
			return "", 0, err
		case found != nil:
			return l.narrow(ctx, found.plan, value, yours, true)
		}
		harmless = value
	}
	return LimitNone, harshest, nil
}

// narrow finds the limit between a value at which a plan does harm and a mild one, which may be known
// to be harmless. It bisects that one plan, which is cheap, and then searches all plans on the safe
// side. Another harmful plan starts the next round.
func (l limitSearch) narrow(
	ctx context.Context, p plan, harmful, mild float64, isMildHarmless bool,
) (LimitStatus, float64, error) {
	for range maxRounds {
		if !isMildHarmless {
			if found, err := l.try(ctx, l.bounds.With(l.dimension, mild), p, l.harm); found != nil || err != nil {
				return LimitNone, mild, err
			}
		}
		harmless, err := l.bisect(ctx, p, harmful, mild)
		if err != nil {
			return "", 0, err
		}
		limit := l.roundToward(harmless, mild)
		if limit == mild && !isMildHarmless { // within the precision, no value helps
			return LimitNone, mild, nil
		}
		found, err := l.findHarmAt(ctx, limit)
		switch {
		case err != nil:
			return "", 0, err
		case found == nil:
			return LimitFound, limit, nil
		}
		p, harmful = found.plan, limit
	}
	return "", 0, errors.New("the limit did not converge")
}

// bisect returns the value closest to a harmful one at which a plan does no harm.
func (l limitSearch) bisect(ctx context.Context, p plan, harmful, harmless float64) (float64, error) {
	for math.Abs(harmful-harmless) > max(l.unit(resolution), l.step) {
		middle := l.possible((harmful + harmless) / 2)
		switch found, err := l.try(ctx, l.bounds.With(l.dimension, middle), p, l.harm); {
		case err != nil:
			return 0, err
		case found != nil:
			harmful = middle
		default:
			harmless = middle
		}
	}
	return harmless, nil
}

// roundToward moves a value toward a mild one by the allowance, and on to a round number.
func (l limitSearch) roundToward(value, mild float64) float64 {
	perUnit := 1 / grain.Seconds()
	if l.dimension == ClockRate {
		perUnit = 1e4
	}
	if l.dimension.IsMinimum() {
		return min(math.Ceil((value+l.allowance)*perUnit)/perUnit, mild)
	}
	return max(math.Floor((value-l.allowance)*perUnit)/perUnit, mild)
}
