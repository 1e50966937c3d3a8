package scenarios

import (
	"bytes"
	"errors"
	"reflect"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/files/yamlfile"
	"github.com/holdfast-io/holdfast/internal/testkit/damaged"
	"github.com/holdfast-io/holdfast/internal/testkit/saved"
	"github.com/holdfast-io/holdfast/internal/testkit/yamltest"
)

// head makes a file of the required keys, on lines 1 and 2, and a rest that
// begins on line 3.
func head(rest string) string { return "name: x\nabout: A test.\n" + rest }

// bad are files with errors: one message a line. The schema must refuse the same files, except
// those whose error lies between two fields.
var bad = []struct {
	name, file, want string
	schemaTakes      bool
}{
	{name: "empty", file: "", want: `f.yaml:1:1: the file is empty: add name: and describe what to run`},
	{name: "comment only", file: "# nothing\n", want: `f.yaml:1:1: the file is empty: add name: and describe what to run`},
	{name: "not a map", file: "- a\n", want: `f.yaml:1:1: expected a map, got a list`},
	{name: "two documents", file: head("---\nname: y\n"),
		want: `f.yaml:4:1: a second document starts here; a file may contain only one`},
	{name: "unknown key", file: head("worklaod: {}\n"), want: `f.yaml:3:1: there is no key "worklaod"; did you mean "workload"?`},
	{name: "far key", file: head("final: {zebra: 1}\n"), want: `f.yaml:3:9: there is no key "zebra" in final: use heal or wait`},
	{name: "no such reader", file: head("workload: {readers: [c9]}\n"), schemaTakes: true,
		want: `f.yaml:3:22: there is no c9 in this scenario, which has c1 to c3`},
	{name: "reader is a node", file: head("workload: {impatient: n1}\n"), schemaTakes: true,
		want: `f.yaml:3:23: "n1" is not a valid target here: use c1 to c3`},
	{name: "share above one", file: head("workload: {read-share: 1.5}\n"),
		want: `f.yaml:3:24: 1.5 is not a valid fraction: must be between 0 and 1`},
	{name: "too deep", file: head("workload: {depth: 4}\n"), want: `f.yaml:3:19: 4 is out of range: must be between 1 and 3`},
	{name: "no threads", file: head("workload: {threads: 0}\n"), want: `f.yaml:3:21: 0 is out of range: must be between 1 and 8`},
	{name: "a name in a name", file: head("workload: {locks: [orders, orders-2]}\n"), schemaTakes: true,
		want: `f.yaml:3:28: "orders" and "orders-2" cannot be distinguished in a key: use names that do not contain each other`},
	{name: "order of one lock", file: head("workload: {order: opposite}\n"), schemaTakes: true,
		want: `f.yaml:3:19: order requires at least two locks, such as locks: [orders, stock]`},
	{name: "no patience", file: head("workload: {impatient: c1, patience: 0}\n"), schemaTakes: true,
		want: `f.yaml:3:37: 0s is too short: the duration must be greater than 0`},
	{name: "key in a list item", file: head("nemesis:\n  - when: {at: 1ttl, nht: 2}\n    pause: {}\n"),
		want: `f.yaml:4:22: there is no key "nht" in when; did you mean "nth"?`},
	{name: "workload key", file: head("workload:\n  hold: 1ttl\n  thnik: 1ttl\n"),
		want: `f.yaml:5:3: there is no key "thnik" in workload; did you mean "think"?`},
	{name: "snake case", file: head("coverage: {fault_overlaps_op: true}\n"),
		want: `f.yaml:3:12: there is no key "fault_overlaps_op" in coverage; did you mean "fault-overlaps-op"?`},
	{name: "no name", file: "about: A test.\n", want: `f.yaml:1:1: the scenario has no name: add name:`},
	{name: "name", file: "name: Slow Work\nabout: A test.\n",
		want: `f.yaml:1:7: "Slow Work" is not a valid name: use lowercase words with hyphens, such as slow-work`},
	{name: "no about", file: "name: x\n", want: `f.yaml:1:1: the scenario has no description: add about: with one sentence`},
	{name: "wrong type for a word", file: "name: x\nabout: [a]\n", want: `f.yaml:2:8: expected a string, got a list`},
	{name: "wrong type for a number", file: head("clients: many\n"), want: `f.yaml:3:10: expected an integer, got many`},
	{name: "number in quotes", file: head("clients: \"2\"\n"), want: `f.yaml:3:10: expected an integer, got the text "2"`},
	{name: "fraction", file: head("clients: 2.5\n"), want: `f.yaml:3:10: expected an integer, got 2.5`},
	{name: "huge number", file: head("clients: 99999999999999999999\n"),
		want: `f.yaml:3:10: expected an integer, got 99999999999999999999`},
	{name: "wrong type for a boolean", file: head("final:\n  heal: yes please\n"),
		want: `f.yaml:4:9: expected true or false, got yes please`},
	{name: "empty value", file: head("workload:\nclients: 2\n"), want: `f.yaml:3:1: expected a map, got nothing`},
	{name: "no clients", file: head("clients: 0\n"), want: `f.yaml:3:10: 0 is out of range: must be between 1 and 30`},
	{name: "bad span", file: head("length: 3 ttls\n"),
		want: `f.yaml:3:9: "3 ttls" is not a duration: use a value such as 1.5ttl, 300ms or 2s`},
	{name: "span without unit", file: head("workload: {hold: 5}\n"),
		want: `f.yaml:3:18: "5" is not a duration: use a value such as 1.5ttl, 300ms or 2s`},
	{name: "no number of TTLs", file: head("length: manyttl\n"),
		want: `f.yaml:3:9: "manyttl" is not a number of TTLs, such as 1.5ttl`},
	{name: "span of a wrong type", file: head("length: [1ttl]\n"),
		want: `f.yaml:3:9: expected a duration such as 1.5ttl or 300ms, got a list`},
	{name: "negative hold", file: head("workload: {hold: -1ttl}\n"),
		want: `f.yaml:3:18: -1ttl is negative: the duration must be 0 or more`},
	{name: "no length", file: head("length: 0\n"), schemaTakes: true,
		want: `f.yaml:3:9: 0s is too short: the duration must be greater than 0`},
	{name: "workload kind", file: head("workload: {kind: updates}\n"),
		want: `f.yaml:3:18: "updates" is not a valid value; did you mean "update"?`},
	{name: "resource", file: head("workload: {resource: gaurded}\n"),
		want: `f.yaml:3:22: "gaurded" is not a valid value; did you mean "guarded"?`},
	{name: "topology", file: head("topology: {default: sigle}\n"),
		want: `f.yaml:3:21: "sigle" is not a valid value; did you mean "single"?`},
	{name: "topology word", file: head("topology: ring\n"),
		want: `f.yaml:3:11: "ring" is not a valid value: use single, replicated, independent, sentinel, cluster, etcd, zookeeper or postgres`},
	{name: "nodes of single", file: head("nodes: {single: 3}\n"), want: `f.yaml:3:17: 3 is out of range: must be 1`},
	{name: "nodes of a topology", file: head("nodes: {independant: 3}\n"),
		want: `f.yaml:3:9: there is no topology "independant"; did you mean "independent"?`},
	{name: "too few nodes", file: head("nodes: 1\n"), want: `f.yaml:3:8: 1 is out of range: must be between 2 and 15`},
	{name: "no locks", file: head("locks: []\n"), want: `f.yaml:3:8: list at least one lock, or omit this key to use the five basic locks`},
	{name: "lock twice", file: head("locks: [basic, redlock, basic]\n"), want: `f.yaml:3:25: basic appears twice`},
	{name: "lock default", file: head("locks: [default]\n"), want: `f.yaml:3:9: "default" is not a valid lock name`},
	{name: "check", file: head("expect: {exclusoin: pass}\n"),
		want: `f.yaml:3:10: there is no check "exclusoin"; did you mean "exclusion"?`},
	{name: "value", file: head("expect:\n  exclusion: overun\n"),
		want: `f.yaml:4:14: "overun" is not a valid value; did you mean "overrun"?`},
	{name: "value of another check", file: head("expect: {updates: overrun}\n"),
		want: `f.yaml:3:19: "overrun" is not a valid value: use pass, violation, unknown, any, lost-update or read-changed`},
	{name: "value per lock", file: head("expect:\n  default: {}\n  basic: {updates: lost}\n"),
		want: `f.yaml:5:20: "lost" is not a valid value; did you mean "lost-update"?`},
	{name: "expect mixed", file: head("expect:\n  exclusion: pass\n  redlock: {updates: pass}\n"),
		want: `f.yaml:4:3: exclusion is a check, but a lock name is expected here: put it under default or under a lock`},
	{name: "negative coverage", file: head("coverage: {acquires-during: -1}\n"),
		want: `f.yaml:3:29: -1 is out of range: must be 0 or more`},
	{name: "alias", file: head("workload: &w {}\n"),
		want: `f.yaml:3:11: anchors, aliases and tags are not supported in this file: write out the value`},
	{name: "same key, quoted", file: head("clients: 2\n\"clients\": 3\n"), want: `f.yaml:4:1: invalid YAML: mapping key "clients" already defined at [3:1]`},
	{name: "what only the schema refuses", file: head("length: \" 1ttl\"\n"), want: "f.yaml:3:9: length: ' 1ttl' does not match pattern " +
		`'^(0|([0-9]+(\\.[0-9]*)?|\\.[0-9]+)([eE][+-]?[0-9]+)?ttl|(([0-9]+(\\.[0-9]*)?|\\.[0-9]+)(ns|us|µs|μs|ms|s|m|h))+)$'`},
	{name: "endless in hours", file: head("length: 1000000h\n"), schemaTakes: true,
		want: `f.yaml:3:9: 1000000h0m0s is too long: the maximum is 1000ttl or 24h`},
	{name: "endless in TTLs", file: head("length: 1000.5ttl\n"), schemaTakes: true,
		want: `f.yaml:3:9: 1000.5ttl is too long: the maximum is 1000ttl or 24h`},
	{name: "endless work", file: head("workload: {hold: 1000000h, think: 1001ttl}\n"), schemaTakes: true,
		want: "f.yaml:3:18: 1000000h0m0s is too long: the maximum is 1000ttl or 24h\n" +
			"f.yaml:3:35: 1001ttl is too long: the maximum is 1000ttl or 24h"},
	{name: "endless calls", file: head("workload: {acquire-timeout: 25h}\nfinal: {wait: 25h}\n"), schemaTakes: true,
		want: "f.yaml:3:29: 25h0m0s is too long: the maximum is 1000ttl or 24h\n" +
			"f.yaml:4:15: 25h0m0s is too long: the maximum is 1000ttl or 24h"},
	{name: "the longest", file: head("length: 1000ttl\nworkload: {hold: 24h}\nlokcs: []\n"),
		want: `f.yaml:5:1: there is no key "lokcs"; did you mean "locks"?`},
	{name: "two mistakes", file: head("clients: 0\nlength: -1s\n"),
		want: "f.yaml:3:10: 0 is out of range: must be between 1 and 30\n" +
			"f.yaml:4:9: -1s is too short: the duration must be greater than 0"},
}

// badSteps are errors in the nemesis list; the item begins on line 4.
var badSteps = []struct {
	name, step, want string
	schemaTakes      bool
}{
	{name: "unknown fault", step: "{when: {at: 0}, puase: {}}", want: `f.yaml:4:21: there is no fault "puase"; did you mean "pause"?`},
	{name: "no fault", step: "{when: {at: 0}}",
		want: `f.yaml:4:5: the item has no fault: add one of pause, stall, disconnect, cut, partition, delay, lose-reply, strike, clock, client-clock, kill, failover, migrate, crash, cancel, flush, error-reply, evict, shutdown or cancel-release`},
	{name: "two faults", step: "{when: {at: 0}, pause: {}, stall: {}}",
		want: `f.yaml:4:32: an item can have only one fault, and this one already has pause`},
	{name: "no when", step: "{pause: {}}", want: `f.yaml:4:5: the fault has no trigger: add when: {at: 1ttl}, or the event that starts it`},
	{name: "empty when", step: "{when: {}, pause: {}}", want: `f.yaml:4:12: the trigger is incomplete: set at, op or command`},
	{name: "for inside", step: "{when: {at: 0}, pause: {client: holder, for: 1ttl}}",
		want: `f.yaml:4:45: "for" belongs next to pause, not inside it`},
	{name: "endless fault", step: "{when: {at: 1001ttl}, pause: {}, for: 25h}", schemaTakes: true,
		want: "f.yaml:4:17: 1001ttl is too long: the maximum is 1000ttl or 24h\n" +
			"f.yaml:4:43: 25h0m0s is too long: the maximum is 1000ttl or 24h"},
	{name: "for of nothing", step: "{when: {at: 0}, pause: {}, for: 0}", schemaTakes: true,
		want: `f.yaml:4:37: 0s is too short: the duration must be greater than 0`},
	{name: "at and op", step: "{when: {at: 1ttl, op: read, type: ok}, pause: {}}", want: `f.yaml:4:17: at cannot be combined with op`},
	{name: "op and command", step: "{when: {op: read, type: ok, command: SET}, pause: {}}",
		want: `f.yaml:4:42: a trigger can wait for a client operation (op) or a server command (command), but not both`},
	{name: "nth with at", step: "{when: {at: 1ttl, nth: 2}, pause: {}}", want: `f.yaml:4:28: nth cannot be combined with at`},
	{name: "node with op", step: "{when: {op: read, type: ok, node: n1}, pause: {}}", want: `f.yaml:4:39: node cannot be combined with op`},
	{name: "type with command", step: "{when: {command: SET, type: ok}, pause: {}}", want: `f.yaml:4:33: type cannot be combined with command`},
	{name: "op", step: "{when: {op: aquire, type: ok}, pause: {}}", want: `f.yaml:4:17: "aquire" is not a valid value; did you mean "acquire"?`},
	{name: "op without type", step: "{when: {op: read}, pause: {}}",
		want: `f.yaml:4:12: the trigger on read needs an event type: set type to invoke, ok, fail or info`},
	{name: "type", step: "{when: {op: read, type: okay}, pause: {}}", want: `f.yaml:4:29: "okay" is not a valid value: use invoke, ok, fail, info or note`},
	{name: "note with a type", step: "{when: {op: worked, type: ok}, pause: {}}", want: `f.yaml:4:31: worked is a note and cannot have type ok`},
	{name: "op as a note", step: "{when: {op: read, type: note}, pause: {}}",
		want: `f.yaml:4:29: read is an operation, not a note: use invoke, ok, fail or info`},
	{name: "command", step: "{when: {command: SET NX}, pause: {}}", want: `f.yaml:4:22: "SET NX" is not a supported command: use SET, EVAL or any`},
	{name: "nth 0", step: "{when: {op: read, type: ok, nth: 0}, pause: {}}", want: `f.yaml:4:38: 0 is out of range: counting starts at 1`},
	{name: "negative time", step: "{when: {at: -1ttl}, pause: {}}", want: `f.yaml:4:17: -1ttl is negative: the duration must be 0 or more`},
	{name: "client of a trigger", step: "{when: {op: read, type: ok, client: holder}, pause: {}}", schemaTakes: true,
		want: `f.yaml:4:41: "holder" is not a valid target here: use c1 to c3`},
	{name: "client number", step: "{when: {at: 0}, pause: {client: c4}}", schemaTakes: true,
		want: `f.yaml:4:37: there is no c4 in this scenario, which has c1 to c3`},
	{name: "node number", step: "{when: {at: 0}, topologies: [single], stall: {node: n2}}", schemaTakes: true,
		want: `f.yaml:4:57: there is no n2 in this scenario, which has n1`},
	{name: "client as a node", step: "{when: {at: 0}, stall: {node: [n1, c1]}}", schemaTakes: true,
		want: `f.yaml:4:40: "c1" is not a valid target here: use nodes, primary, replicas, minority, majority or n1 to n5`},
	{name: "sentinels of one node", step: "{when: {at: 0}, kill: {node: [sentinels]}}", schemaTakes: true,
		want: `f.yaml:4:35: sentinels exist only in the sentinel topology: add topologies: [sentinel]`},
	{name: "a sentinel of one node", step: "{when: {at: 0}, cut: {from: [s1], to: [n1]}}", schemaTakes: true,
		want: `f.yaml:4:34: sentinels exist only in the sentinel topology: add topologies: [sentinel]`},
	{name: "target word", step: "{when: {at: 0}, cut: {from: [hodler], to: [nodes]}}", schemaTakes: true,
		want: `f.yaml:4:34: "hodler" is not a valid target here; did you mean "holder"?`},
	{name: "caller of a time", step: "{when: {at: 0}, pause: {client: caller}}", schemaTakes: true,
		want: `f.yaml:4:37: caller cannot be used in a step that is triggered by time`},
	{name: "replicas of one node", step: "{when: {at: 0}, kill: {node: [replicas]}}", schemaTakes: true,
		want: `f.yaml:4:35: replicas exist only in the replicated, sentinel and cluster topologies: add topologies: [replicated]`},
	{name: "failover of one node", step: "{when: {at: 0}, failover: {}}", schemaTakes: true,
		want: `f.yaml:4:31: a failover requires the replicated topology: add topologies: [replicated]`},
	{name: "slot of one node", step: "{when: {at: 0}, migrate: {}}", schemaTakes: true,
		want: `f.yaml:4:30: slot migration requires a Redis Cluster: add topologies: [cluster]`},
	{name: "mode of a failover", step: "{when: {at: 0}, failover: {mode: forse}}",
		want: `f.yaml:4:38: "forse" is not a valid value; did you mean "force"?`},
	{name: "unused topology", step: "{when: {at: 0}, topologies: [replicated], kill: {}}", schemaTakes: true,
		want: `f.yaml:4:34: no lock of this scenario runs on replicated`},
	{name: "cut without ends", step: "{when: {at: 0}, cut: {from: [c1]}}", want: `f.yaml:4:26: the link is missing an end: set from and to`},
	{name: "mode", step: "{when: {at: 0}, cut: {from: c1, to: n1, mode: drp}}",
		want: `f.yaml:4:51: "drp" is not a valid value; did you mean "drop"?`},
	{name: "direction", step: "{when: {at: 0}, delay: {from: c1, to: n1, by: 1s, direction: up}}",
		want: `f.yaml:4:66: "up" is not a valid value: use requests, replies or both`},
	{name: "delay of nothing", step: "{when: {at: 0}, delay: {from: c1, to: n1}}",
		want: `f.yaml:4:28: the delay is missing: set by: to a duration`},
	{name: "one group", step: "{when: {at: 0}, partition: {groups: [[c1]]}}", want: `f.yaml:4:41: a partition needs at least two groups`},
	{name: "empty group", step: "{when: {at: 0}, partition: {groups: [[c1], []]}}", want: `f.yaml:4:48: a group needs at least one member`},
	{name: "clock", step: "{when: {at: 0}, clock: {node: n1}}", want: `f.yaml:4:28: a clock fault needs exactly one of jump and rate`},
	{name: "clock rate", step: "{when: {at: 0}, clock: {rate: -1.5}}",
		want: `f.yaml:4:35: -1.5 is not a valid rate: use a number above 0, such as 1.1 for ten percent fast`},
	{name: "a rate of real time", step: "{when: {at: 0}, clock: {node: n1, rate: 1.0}}",
		want: `f.yaml:4:45: a rate of 1 has no effect: use another value, such as 1.1 for ten percent fast`},
	{name: "a jump that no server sees", step: "{when: {at: 0}, clock: {node: n1, jump: 900us}}",
		want: `f.yaml:4:45: a jump of 900µs has no effect: server clocks have millisecond resolution`, schemaTakes: true},
	{name: "restart", step: "{when: {at: 0}, kill: {restart: lost}}", want: `f.yaml:4:37: "lost" is not a valid value; did you mean "lose"?`},
	{name: "error reply", step: "{when: {at: 0}, error-reply: {}}",
		want: `f.yaml:4:34: the error reply is missing or unsupported: set reply: to a text that begins with OOM, LOADING, BUSY, MISCONF or READONLY`},
	{name: "lost reply", step: "{when: {at: 0}, lose-reply: {nth: -1}}", want: `f.yaml:4:39: -1 is out of range: counting starts at 1`},
}

func stepFile(step string) string { return head("nemesis:\n  - " + step + "\n") }

func TestErrorsAreReported(t *testing.T) {
	reported := func(t *testing.T, file, want string) {
		t.Helper()
		s, err := Parse("f.yaml", []byte(file))
		if err == nil || err.Error() != want {
			t.Errorf("got  %v\nwant %s", err, want)
		}
		if s != nil {
			t.Error("a scenario came with the error")
		}
		var one *Error
		if !errors.As(err, &one) || one.File != "f.yaml" {
			t.Errorf("%v is no *Error with the file", err)
		}
	}
	for _, c := range bad {
		t.Run(c.name, func(t *testing.T) { reported(t, c.file, c.want) })
	}
	for _, c := range badSteps {
		t.Run(c.name, func(t *testing.T) { reported(t, stepFile(c.step), c.want) })
	}
}

func TestSyntaxErrorsHaveTheirPlace(t *testing.T) {
	for file, place := range map[string]string{
		"name: x\nabout: [a\n":       "f.yaml:2:",
		"name: x\nname: y\n":         "f.yaml:2:1: ",
		"name: x\n\tabout: y\n":      "f.yaml:2:",
		"name: x\nabout: \"no end\n": "f.yaml:2:",
		"name: x\n  about: indented": "f.yaml:",
		"name:\u00a0x\nabout: y\n":   "f.yaml:1:1: invalid YAML: unexpected key name; column 6 has a non-ASCII space",
		"a:\n\tb: 1\n":               "f.yaml:2:1: invalid YAML: found character '\t' that cannot start any token; the line is indented with a tab",
	} {
		_, err := Parse("f.yaml", []byte(file))
		if err == nil || !strings.HasPrefix(err.Error(), place) {
			t.Errorf("%q: got %v, want it at %s", file, err, place)
		}
	}
}

func TestAFileThatIsTooLarge(t *testing.T) {
	_, err := Parse("f.yaml", bytes.Repeat([]byte("#"), yamlfile.MaxSize+1))
	if want := "f.yaml:1:1: the file is larger than the limit of 64 KiB: is this the right file?"; err == nil || err.Error() != want {
		t.Errorf("got %v, want %s", err, want)
	}
}

// TestSavedByOtherPrograms: a scenario is the same however an editor saves it.
func TestSavedByOtherPrograms(t *testing.T) {
	text := head("# caf\u00e9\nnemesis:\n  - when: {at: 1ttl}\n    pause: {client: c1}\n    for: 1ttl\n")
	want, err := Parse("f.yaml", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	for way, b := range saved.Variants(text) {
		if got, err := Parse("f.yaml", b); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: %+v, %v", way, got, err)
		}
	}
	// A comment may be in any encoding, and a name may not.
	if _, err := Parse("f.yaml", []byte(strings.ReplaceAll(text, "\u00e9", "\xe9"))); err != nil {
		t.Errorf("an older encoding in a comment: %v", err)
	}
	_, err = Parse("f.yaml", []byte("name: x\nabout: caf\xe9\n"))
	if err == nil || !strings.HasPrefix(err.Error(), "f.yaml:2:8: invalid UTF-8") {
		t.Errorf("an older encoding in a text: %v", err)
	}
}

// Suites and risk files go through the same decoder.
func TestPathologicalYAMLIsCheap(t *testing.T) {
	for _, key := range []string{"expect", "nemesis"} {
		yamltest.Refuses(t, key, func(data []byte) error {
			_, err := Parse("f.yaml", append([]byte("name: x\nabout: y\n"), data...))
			return err
		})
	}
}

func TestUnknownScenarioNamesTheNearest(t *testing.T) {
	_, err := Load("kleppman-gc-pause")
	if want := `there is no scenario "kleppman-gc-pause"; did you mean "kleppmann-gc-pause"?`; err == nil || err.Error() != want {
		t.Errorf("got %v, want %s", err, want)
	}
}

func FuzzParse(f *testing.F) {
	var texts []string
	for _, name := range Names() {
		data, err := files.ReadFile(name + ".yaml")
		if err != nil {
			f.Fatal(err)
		}
		texts = append(texts, string(data))
	}
	for _, c := range bad {
		texts = append(texts, c.file)
	}
	for _, c := range badSteps {
		texts = append(texts, stepFile(c.step))
	}
	damaged.Seeds(f, 2000, texts...)
	f.Fuzz(func(t *testing.T, data []byte) {
		s, err := Parse("f.yaml", data)
		if (s == nil) == (err == nil) {
			t.Fatalf("a scenario and an error, or neither: %v, %v", s, err)
		}
	})
}
