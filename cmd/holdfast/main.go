// Command holdfast tests distributed locks. It runs fault scenarios against a lock, in a
// deterministic simulator or on real servers, and reports each violation with its cause and effect.
package main

import (
	"github.com/holdfast-io/holdfast/cli"
	"github.com/holdfast-io/holdfast/cli/builtin"
	"github.com/holdfast-io/holdfast/cli/servers"
	"github.com/holdfast-io/holdfast/cmd/holdfast/internal/startup"
)

func main() {
	program := cli.Program{Catalogue: builtin.Locks(), Servers: servers.Real()}
	startup.End()
	program.Main()
}
