package cli

import (
	"github.com/spf13/cobra"

	"github.com/holdfast-io/holdfast/internal/frontend/gotest"
)

func newWorker(io streams) *cobra.Command {
	return &cobra.Command{
		Use: io.has.servers.WorkerVerb, Hidden: true, Args: noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if io.has.own != nil {
				io.has.own.isClient = true
			}
			return gotest.ServeClient(cmd.Context(), io.has.servers.Work, io.has.Find, io.in, io.out)
		},
	}
}
