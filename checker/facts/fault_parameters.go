package facts

import (
	"strings"

	"github.com/holdfast-io/holdfast/core/history"
)

// StruckCommand identifies the single command that a fault waits for: the Nth with a name from a client to a node.
type StruckCommand struct {
	Client, Node string
	// Name is empty if any command counts.
	Name string
	Nth  int
}

// Counts reports whether a command with a name counts towards the Nth.
func (c StruckCommand) Counts(name string) bool {
	return c.Name == "" || strings.EqualFold(c.Name, name)
}

// Struck returns the command that a fault on a single command waits for.
func (x *Fault) Struck() (StruckCommand, bool) {
	if x.Nth == 0 || len(x.On) != 1 {
		return StruckCommand{}, false
	}
	client, node, _ := strings.Cut(x.On[0], "->")
	if x.Fault == "lose-reply" {
		client, node = node, client
	}
	return StruckCommand{Client: client, Node: node, Name: x.Command, Nth: x.Nth}, true
}

// KeepsKeys reports whether a restart or a flush leaves every key in place.
func (x *Fault) KeepsKeys() bool { return x.Keeps == history.AllKeys }

// LosesAllKeys reports whether a restart or a flush certainly removes every key.
func (x *Fault) LosesAllKeys() bool { return x.Keeps == history.NoKeys }
