package causes_test

import (
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/textcase"
)

func TestReports(t *testing.T) { textcase.Check(t, "testdata/reports", nil) }

func TestLeasesInDatabases(t *testing.T) { textcase.Check(t, "testdata/databases", nil) }

func TestFormsOfLeases(t *testing.T) { textcase.Check(t, "testdata/leases", nil) }
