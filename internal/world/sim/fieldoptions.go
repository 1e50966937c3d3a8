package sim

import (
	"slices"
	"strings"
)

// fieldRequest has the arguments of a command with the form "FIELDS numfields ...".
type fieldRequest struct {
	// list has the fields. In an HSETEX, each is followed by its value.
	list []string
	// expiry is EX, PX, EXAT, PXAT, KEEPTTL, PERSIST or empty. deadline is set for the first four.
	expiry   string
	deadline int64
	// conditions are the other options, in upper case.
	conditions []string
}

func (r fieldRequest) has(condition string) bool { return slices.Contains(r.conditions, condition) }

// setsDeadline reports whether the request has a time.
func (r fieldRequest) setsDeadline() bool { return isExpiryUnit(r.expiry) }

func isExpiryUnit(word string) bool {
	return word == "EX" || word == "PX" || word == "EXAT" || word == "PXAT"
}

// fieldSyntax is what a command accepts, in any order, beside its list of fields.
type fieldSyntax struct {
	step int
	// timeless is the option that the command takes in place of a time, or "" if it takes neither.
	timeless string
	// groups are the conditions. Those of a group exclude each other.
	groups   [][]string
	conflict string
	badCount string
}

var (
	// Valkey also lets XX be combined with GT or LT.
	hExpireSyntax = fieldSyntax{
		step: 1, groups: [][]string{{"NX", "XX"}, {"NX", "GT", "LT"}},
		conflict: "ERR Multiple condition flags specified",
		badCount: "ERR Parameter `numFields` should be greater than 0",
	}
	hGetExSyntax = fieldSyntax{step: 1, timeless: "PERSIST", badCount: "ERR invalid number of fields"}
	// NX and XX are Valkey's, and apply to the key.
	hSetExSyntax = fieldSyntax{
		step: 2, timeless: "KEEPTTL", groups: [][]string{{"FNX", "FXX"}, {"NX", "XX"}},
		conflict: "ERR Only one of FXX or FNX arguments can be specified", badCount: "ERR invalid number of fields",
	}
)

// parseFieldRequest parses the arguments from args[from] on.
func (n *node) parseFieldRequest(args []string, from int, syntax fieldSyntax) (r fieldRequest, problem string) {
	for i := from; i < len(args) && problem == ""; i++ {
		word := upper(args[i])
		isExpiry := syntax.timeless != "" && (word == syntax.timeless || isExpiryUnit(word))
		switch {
		case word == "FIELDS" && r.list != nil:
			problem = "ERR FIELDS keyword specified multiple times"
		case word == "FIELDS":
			r.list, problem = syntax.list(args, i)
			i += 1 + len(r.list)
		case isExpiry && r.expiry != "":
			problem = "ERR Only one of EX, PX, EXAT, PXAT or " + syntax.timeless + " arguments can be specified"
		case isExpiry && word == syntax.timeless:
			r.expiry = word
		case isExpiry && i+1 == len(args):
			problem = "ERR missing expire time"
		case isExpiry:
			i++
			r.expiry = word
			r.deadline, problem = n.fieldDeadline(args[0], word, args[i])
		default:
			problem = syntax.addCondition(&r, args[i])
		}
	}
	if problem == "" && r.list == nil {
		problem = "ERR missing FIELDS argument"
	}
	return r, problem
}

// list returns the arguments that the word FIELDS at args[at] counts.
func (s fieldSyntax) list(args []string, at int) (list []string, problem string) {
	if at+2 > len(args) {
		return nil, wrongArity(args[0])
	}
	count, ok := integer(args[at+1])
	switch rest := args[at+2:]; {
	case !ok || count < 1:
		return nil, s.badCount
	case count > int64(len(rest)/s.step):
		return nil, "ERR wrong number of arguments"
	default:
		return rest[:int(count)*s.step], ""
	}
}

func (s fieldSyntax) addCondition(r *fieldRequest, argument string) (problem string) {
	word := upper(argument)
	problem = "ERR unknown argument: " + cString(argument)
	for _, group := range s.groups {
		if !slices.Contains(group, word) {
			continue
		}
		if slices.ContainsFunc(group, func(other string) bool { return other != word && r.has(other) }) {
			return s.conflict
		}
		problem = ""
	}
	r.conditions = append(r.conditions, word)
	return problem
}

// fieldDeadline converts the expiry of a field to wall-clock milliseconds. Unlike that of a key, it may be 0.
func (n *node) fieldDeadline(command, unit, expire string) (at int64, problem string) {
	const latest = 1<<46 - 1
	at, ok := integer(expire)
	base, scale := int64(0), int64(1)
	if len(unit) == 2 {
		base = n.wall().UnixMilli()
	}
	if unit[0] == 'E' {
		scale = 1000
	}
	switch {
	case !ok:
		return 0, errInteger
	case at < 0:
		return 0, "ERR invalid expire time, must be >= 0"
	case at > (latest-base)/scale:
		return 0, "ERR invalid expire time in '" + strings.ToLower(command) + "' command"
	}
	return base + at*scale, ""
}

// plainFields returns the fields of a command that has no options: HTTL and its relatives, HPERSIST and HGETDEL.
func plainFields(args []string) (fields []string, problem string) {
	count, ok := integer(args[3])
	switch {
	case !strings.EqualFold(args[2], "FIELDS"):
		return nil, "ERR Mandatory argument FIELDS is missing or not at the right position"
	case !ok || count < 1:
		return nil, "ERR Number of fields must be a positive integer"
	case count != int64(len(args)-4):
		return nil, "ERR The `numfields` parameter must match the number of arguments"
	}
	return args[4:], ""
}
