package resp

import (
	"slices"
	"strings"
)

var conditions = []string{"IFEQ", "IFNE", "IFDEQ", "IFDNE"}

// Comparand returns the value or digest with which a command compares its key before it writes, as in
// "DELEX key IFEQ value". name is args[0] in upper case.
func Comparand(name string, args []string) (value string, compares bool) {
	first := 2
	switch name {
	case "DELIFEQ":
		return args[len(args)-1], len(args) == 3
	case "SET":
		first = 3
	case "DELEX":
	default:
		return "", false
	}
	for i := first; i+1 < len(args); i++ {
		isArgument := func(word string) bool { return strings.EqualFold(word, args[i]) }
		if len(args[i]) >= len("IFEQ") && slices.ContainsFunc(conditions, isArgument) {
			return args[i+1], true
		}
	}
	return "", false
}
