package sim

import (
	"regexp"
	"slices"
	"strings"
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

// Each release of Redis adds commands and options, so whatever the node does not know may be one of them.

// isKeyword reports whether a word in upper case could be the name of a command or an option.
var isKeyword = regexp.MustCompile(`^[A-Z][A-Z._-]{1,31}$`).MatchString

// unknownFeature returns the name of a command or a subcommand that the node does not know. It returns "" for the
// requests with which clients probe a server when they connect, because those clients expect an error: a
// subcommand of CLIENT, the question whether the server is a sentinel, and a command without arguments.
func unknownFeature(name string, args []string) string {
	isProbe := name == "CLIENT" || name == "SENTINEL" || len(args) == 1
	switch _, isContainer := commandSpecs[name]; {
	case isProbe || !isKeyword(name):
		return ""
	case !isContainer:
		return name
	case isKeyword(upper(args[1])):
		return name + " " + upper(args[1])
	}
	return ""
}

// optionErrors begin the errors with which commands reject an option that they do not know.
var optionErrors = []string{
	errSyntax, "ERR Unsupported option", "ERR unknown argument", "ERR Unrecognized", "ERR Invalid condition",
	"ERR Invalid stream ID",
}

// maxNamedOptions bounds the words of a request that a report names.
const maxNamedOptions = 3

// noteUnknownOption records the options of a request if it has failed because of its syntax. A command that
// succeeds has such words as data.
func (n *node) noteUnknownOption(name string, args []string, c commandSpec, problem string) {
	begins := func(prefix string) bool { return strings.HasPrefix(problem, prefix) }
	var suspects []string
	switch {
	case n.isOld(), name == "AUTH", strings.HasPrefix(name, "EVAL"): // a script's calls are judged one by one
	case c.arity > 0 && len(args) > c.arity:
		suspects = args[c.arity : c.arity+1]
	case !slices.ContainsFunc(optionErrors, begins):
	case name == "SET":
		suspects = unknownSetOption(args[3:])
	default:
		suspects = args[min(c.first+1, len(args)):]
	}
	words := []string{strings.ToUpper(strings.Replace(fullName(args), "|", " ", 1))}
	for _, word := range suspects {
		if word = upper(word); isKeyword(word) && len(words) <= maxNamedOptions && !strings.HasSuffix(words[0], " "+word) {
			words = append(words, word)
		}
	}
	if len(words) > 1 {
		n.world.recordUnsimulated(strings.Join(words, " "))
	}
}

// unknownSetOption returns the first option of a SET that the node does not know, if there is one. Known options
// that conflict, or that lack their argument, are a bug on every server.
func unknownSetOption(options []string) []string {
	for i := 0; i < len(options); i++ {
		switch word := upper(options[i]); {
		case isExpiryUnit(word), isCondition(word):
			i++
		case word != "NX" && word != "XX" && word != "GET" && word != "KEEPTTL":
			return options[i : i+1]
		}
	}
	return nil
}

// Unsimulated returns the unsimulated features that clients requested: at most ten, in order of first
// use. The rest of a run after such a request proves nothing.
func (w *World) Unsimulated() []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Clone(w.unknown)
}
