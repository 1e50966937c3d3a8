package hashfields

import (
	"slices"
	"strconv"
	"strings"
)

// steps has, for the commands that name fields of a hash, the distance from one field to the next.
var steps = map[string]int{
	"HGET": 1, "HMGET": 1, "HDEL": 1, "HEXISTS": 1, "HSTRLEN": 1,
	"HSET": 2, "HMSET": 2, "HSETNX": 2, "HINCRBY": 2, "HINCRBYFLOAT": 2,
}

// countedSteps is like steps, for the commands whose fields follow "FIELDS numfields".
var countedSteps = map[string]int{
	"HEXPIRE": 1, "HPEXPIRE": 1, "HEXPIREAT": 1, "HPEXPIREAT": 1, "HPERSIST": 1,
	"HTTL": 1, "HPTTL": 1, "HEXPIRETIME": 1, "HPEXPIRETIME": 1, "HGETEX": 1, "HGETDEL": 1, "HSETEX": 2,
}

// Call is a command of Redis, taken apart.
type Call struct {
	// Fields are the fields that it names. Without any, it may use the whole key.
	Fields []string
	// Values has the value that follows each field, if the command takes one.
	Values []string
	// Options are the arguments around "FIELDS numfields ...", if the command has that form.
	Options []string
}

// Parse takes a command apart. Its name is in upper case, and is also args[0] in any case.
func Parse(name string, args []string) (c Call) {
	if len(args) < 3 {
		return c
	}
	step, list := steps[name], args[2:]
	if step == 0 {
		step = countedSteps[name]
		list, c.Options = counted(args[2:], step)
	}
	for i := 0; i < len(list); i += step {
		c.Fields = append(c.Fields, list[i])
		if step == 2 && i+1 < len(list) {
			c.Values = append(c.Values, list[i+1])
		}
	}
	return c
}

// Named returns the fields of a hash that some commands name.
func Named(key string, commands [][]string) (fields []string) {
	for _, args := range commands {
		if len(args) > 1 && args[1] == key {
			fields = append(fields, Parse(strings.ToUpper(args[0]), args).Fields...)
		}
	}
	return fields
}

// counted separates the list after "FIELDS numfields" from the other arguments.
func counted(args []string, step int) (list, others []string) {
	if step == 0 {
		return nil, nil
	}
	at := slices.IndexFunc(args, func(word string) bool { return strings.EqualFold(word, "FIELDS") })
	if at < 0 || at+2 > len(args) {
		return nil, args
	}
	count, err := strconv.Atoi(args[at+1])
	rest := args[at+2:]
	if err != nil || count < 0 || count > len(rest)/step {
		return nil, args
	}
	return rest[:count*step], slices.Concat(args[:at], rest[count*step:])
}

// Has reports whether the command has an option.
func (c Call) Has(option string) bool {
	return slices.ContainsFunc(c.Options, func(word string) bool { return strings.EqualFold(word, option) })
}
