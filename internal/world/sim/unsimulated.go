package sim

import (
	_ "embed"
	"slices"
	"strings"
	"sync"
)

// A request that the simulator cannot answer as Redis would gets a distinctive error, and the run then
// proves nothing. An invented reply would be mistaken for Redis's, and the lock would be blamed for the
// consequences.

// maxUnsimulated bounds the list of unsimulated features that a run records.
const maxUnsimulated = 10

// unsimulated rejects a feature that a client or a script requested, such as "CLIENT PAUSE".
func (n *node) unsimulated(peer *replyWriter, what string) {
	fail(peer, n.world.recordUnsimulated(what))
}

// recordUnsimulated records the use of an unsimulated feature and returns its error message.
func (w *World) recordUnsimulated(what string) string {
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.unknown) < maxUnsimulated && !slices.Contains(w.unknown, what) {
		w.unknown = append(w.unknown, what)
	}
	return "ERR the simulator does not know " + what
}

// newerFeatures has a line for each command, subcommand and option that Redis 8.8 or Valkey 9.1 has and that the
// node lacks, such as "INCREX", "SCRIPT|SHOW" and "ZRANK WITHSCORE". A test compares it with those servers. Redis
// 7.0 rejects them, but the code that sends them runs on a newer server.
//
//go:embed newer.txt
var newerFeatures string

// newerOptions has the options of newerFeatures by command. The option of a whole command is "".
var newerOptions = sync.OnceValue(func() map[string][]string {
	options := map[string][]string{}
	for line := range strings.Lines(newerFeatures) {
		command, option, _ := strings.Cut(strings.TrimSpace(line), " ")
		options[command] = append(options[command], option)
	}
	return options
})

// newerFeature returns what a rejected request needs of a newer server or a module, or "".
func newerFeature(name string, args []string) string {
	spec, isKnown := commandSpecs[name]
	if !isKnown && strings.Contains(name, ".") {
		return name
	}
	if spec.flags&container != 0 && len(args) > 1 {
		name += "|" + strings.ToUpper(args[1])
	}
	for _, option := range newerOptions()[name] {
		if option == "" || len(args) > 2 && anyIs(args, option) {
			return strings.TrimSpace(strings.Replace(name, "|", " ", 1) + " " + option)
		}
	}
	return ""
}

// noteNewerOption records the option for which a command has failed, if a newer server has it. A command
// that succeeds has that word as data.
func (n *node) noteNewerOption(hasFailed bool, name string, args []string) {
	if !hasFailed {
		return
	}
	if what := newerFeature(name, args); what != "" {
		n.world.recordUnsimulated(what)
	}
}

// Unsimulated returns the unsimulated features that clients requested: at most ten, in order of first
// use. The rest of a run after such a request proves nothing.
func (w *World) Unsimulated() []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Clone(w.unknown)
}
