package cli

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"runtime"

	"github.com/spf13/cobra"

	"github.com/holdfast-io/holdfast/internal/frontend/packagetest"
)

// newPackageTest is the hidden command behind the Python, npm and Maven packages. It reads a
// request and writes a response. The end of its input interrupts the test, so that nothing
// outlives a test runner that is killed.
func newPackageTest(std streams) *cobra.Command {
	return &cobra.Command{
		Use: "package-test", Hidden: true, Args: noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			var request packagetest.Request
			input := json.NewDecoder(std.in)
			input.UseNumber() // a seed may not fit a float
			input.DisallowUnknownFields()
			if err := input.Decode(&request); err != nil {
				return fmt.Errorf("read the request of the package, which must have this program's version: %w", err)
			}
			program, err := os.Executable()
			if err != nil {
				return err
			}
			outliveReader() // a dead runner's pipes must not cut the cleanup short
			ctx, cancel := context.WithCancel(cmd.Context())
			defer cancel()
			go func() { // never joined, since a blocked read cannot be interrupted
				_, _ = io.Copy(io.Discard, std.in)
				cancel()
			}()
			runner := packagetest.Runner{Program: program, Version: version(), OS: runtime.GOOS, Progress: std.err}
			return json.NewEncoder(std.out).Encode(runner.Run(ctx, request))
		},
	}
}
