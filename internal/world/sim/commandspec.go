package sim

import "strings"

// commandSpec is what a server checks about a command before running it.
type commandSpec struct {
	arity             int // number of arguments including the name; if negative, the minimum
	first, last, step int // where the keys are; a negative last counts from the end
	flags             flags
}

// flags are the Redis command flags that decide whether a command may run.
type flags uint16

const (
	write     flags = 1 << iota
	reads           // reads keys and changes nothing
	denyoom         // may need memory
	noscript        // no script may call it
	loading         // runs while the server loads its data
	stale           // runs on a replica that has lost its primary
	noauth          // runs before the client has authenticated
	busy            // runs while a slow script blocks the server
	nomulti         // does not run in a transaction
	container       // requires a subcommand

	// These describe the version of [Config.OldRedis].
	recent      // it lacks the command
	oldNoscript // it lets no script call the command
)

// find returns the spec of a request's command, and reports whether Redis has it. name is in upper case.
func find(name string, args []string) (c commandSpec, known bool) {
	c, known = commandSpecs[name]
	if known && c.flags&container != 0 && len(args) > 1 {
		c, known = subcommands[name+"|"+strings.ToUpper(args[1])]
	}
	return c, known
}

// fits reports whether a request has the right number of arguments.
func (s commandSpec) fits(args []string) bool {
	return len(args) == s.arity || s.arity < 0 && len(args) >= -s.arity
}

// problem returns the error for an invalid request, or "". The message for a script differs from that
// for a client.
func (s commandSpec) problem(known bool, args []string, nested bool) string {
	fits := s.fits(args)
	switch {
	case known && fits && !(nested && s.flags&noscript != 0):
		return ""
	case !known && nested:
		return "ERR Unknown Redis command called from script"
	case !known:
		return unknownCommand(args)
	case !fits && nested:
		return "ERR Wrong number of args calling Redis command from script"
	case !fits:
		return wrongArity(fullName(args))
	}
	return errNotInScript
}

const errNotInScript = "ERR This Redis command is not allowed from script"

func wrongArity(name string) string {
	return "ERR wrong number of arguments for '" + strings.ToLower(name) + "' command"
}

// fullName returns the name of a command with its subcommand, in Redis's format.
func fullName(args []string) string {
	name := strings.ToLower(args[0])
	if len(args) > 1 && commandSpecs[strings.ToUpper(name)].flags&container != 0 {
		name += "|" + strings.ToLower(args[1])
	}
	return name
}

// unknownCommand returns the error for an unknown command, which quotes about 128 bytes of the arguments.
func unknownCommand(args []string) string {
	if name := strings.ToUpper(args[0]); commandSpecs[name].flags&container != 0 {
		return "ERR unknown subcommand '" + cString(args[1][:min(len(args[1]), 128)]) + "'. Try " + name + " HELP."
	}
	problem := "ERR unknown command '" + cString(args[0][:min(len(args[0]), 128)]) + "'"
	if len(args) == 1 {
		return problem
	}
	var b strings.Builder
	for _, a := range args[1:] {
		if b.Len() >= 128 {
			break
		}
		b.WriteString("'" + cString(a[:min(len(a), 128-b.Len())]) + "' ")
	}
	return problem + ", with args beginning with: " + b.String()
}

// cString truncates s at its first NUL byte.
func cString(s string) string {
	s, _, _ = strings.Cut(s, "\x00")
	return s
}

// singleLine replaces line breaks with spaces.
func singleLine(s string) string {
	if !strings.ContainsAny(s, "\r\n") {
		return s
	}
	return strings.NewReplacer("\r", " ", "\n", " ").Replace(s)
}
