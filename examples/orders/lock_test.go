package orders_test

import (
	"testing"

	"github.com/holdfast-io/holdfast"
	"github.com/holdfast-io/holdfast/impl/reference"

	"example.com/orders/locktest"
)

// TestLocker passes: the lock has availability issues and design limits, but no bugs.
func TestLocker(t *testing.T) {
	holdfast.TestWith(t, locktest.Orders)
}

// TestBuggyLocker fails on purpose: a release deletes another client's lock.
func TestBuggyLocker(t *testing.T) {
	holdfast.TestWith(t, holdfast.Config{New: locktest.NewBuggy})
}

// TestAvailability fails on purpose. It runs the full fault search and also fails on
// availability issues, such as the key that a lost reply leaves behind.
func TestAvailability(t *testing.T) {
	config := locktest.Orders
	config.FailOn = holdfast.SeverityAvailability
	holdfast.ExploreWith(t, config)
}

// TestReference passes at that threshold: the reference lock cleans up after a lost reply.
func TestReference(t *testing.T) {
	holdfast.TestWith(t, holdfast.Config{New: reference.New, FailOn: holdfast.SeverityAvailability})
}
