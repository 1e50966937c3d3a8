package reports

// Curve is a lock's estimated failures per year as a function of its TTL. The TTL is also how long
// clients wait after a holder crashes.
type Curve struct {
	Lock   string
	Points []CurvePoint
	// Enough is the TTL beyond which a longer one does not help, or 0.
	Enough float64
}

// CurvePoint is the estimate for one TTL in seconds. Each rate comes with its lower and upper bound.
type CurvePoint struct {
	TTL                   float64
	TwoHolders, LostWrite [3]float64
}
