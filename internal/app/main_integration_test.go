//go:build integration && linux

package app_test

import (
	"os"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/storetest"
)

func TestMain(m *testing.M) { os.Exit(storetest.Run(m)) }
