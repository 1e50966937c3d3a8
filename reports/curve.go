package reports

// Curve is what a lock costs with each TTL: times a year that it fails, and the seconds
// for which everybody waits when a holder has died.
type Curve struct {
	Lock   string
	Points []CurvePoint
	// Enough is the TTL from which on more brings nothing, or 0.
	Enough float64
}

// CurvePoint is one TTL in seconds, with the low and the high end beside each number.
type CurvePoint struct {
	TTL                   float64
	TwoHolders, LostWrite [3]float64
}
