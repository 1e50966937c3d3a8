//go:build integration && linux

package app_test

import (
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/storetest"
)

func TestMain(m *testing.M) { storetest.Main(m) }
