package cli

import (
	"github.com/spf13/cobra"

	"github.com/holdfast-io/holdfast/internal/frontend/gotest"
)

func newWorker(io streams) *cobra.Command {
	return &cobra.Command{
		Use: io.deps.servers.WorkerVerb, Hidden: true, Args: noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if io.deps.own != nil {
				io.deps.own.isClient = true
			}
			return gotest.ServeClient(cmd.Context(), io.deps.servers.Work, io.deps.Find, io.in, io.out)
		},
	}
}
