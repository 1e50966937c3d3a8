//go:build integration

package sim

import (
	"bytes"
	"compress/gzip"
	"flag"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

var updateNewer = flag.Bool("update-newer", false, "record newer.txt and command_newer.resp3.gz from the servers")

// newerCommandsOf returns the simulated commands that Redis 7.0 lacks and that follow this server.
func newerCommandsOf(version string) []string {
	if version == needs.NewestValkey {
		return []string{"DELIFEQ"}
	}
	return strings.Fields(`DELEX DIGEST MSETEX WAITAOF HEXPIRE HPEXPIRE HEXPIREAT HPEXPIREAT HTTL HPTTL HEXPIRETIME
		HPEXPIRETIME HPERSIST HSETEX HGETEX HGETDEL`)
}

// newerCommands returns them for all servers. They have differential tests of their own.
func newerCommands() []string {
	return append(newerCommandsOf(needs.NewestRedis), newerCommandsOf(needs.NewestValkey)...)
}

// notListed are the newer features that need no line. Clients send the first two on every connection and ignore an
// error, and the others are simulated.
var notListed = []string{"CLIENT|SETINFO", "CLIENT|CAPA", "SET IFEQ", "SET IFNE", "SET IFDEQ", "SET IFDNE"}

// TestNewerFeaturesAreCurrent compares newer.txt with what the newest servers have beyond Redis 7.0.
func TestNewerFeaturesAreCurrent(t *testing.T) {
	old := featuresOf(t, startRedis(t, epoch))
	var want []string
	for _, version := range []string{needs.NewestRedis, needs.NewestValkey} {
		for feature := range featuresOf(t, startServer(t, needs.Redis(t, version), epoch)) {
			command, option, _ := strings.Cut(feature, " ")
			parent, _, isSubcommand := strings.Cut(command, "|")
			_, isSimulated := commandSpecs[feature]
			isPartOfNewCommand := option != "" && !old[command] || isSubcommand && !old[parent]
			if !old[feature] && !isSimulated && !isPartOfNewCommand && !slices.Contains(notListed, feature) {
				want = append(want, feature)
			}
		}
	}
	slices.Sort(want)
	text := strings.Join(slices.Compact(want), "\n") + "\n"
	if *updateNewer {
		record(t, "newer.txt", []byte(text))
	} else if text != newerFeatures {
		t.Errorf("newer.txt is not current: run this test with -update-newer. The servers have:\n%s", text)
	}
}

// featuresOf returns a server's commands, subcommands and options, in the format of newer.txt.
func featuresOf(t *testing.T, server *realRedis) map[string]bool {
	features := map[string]bool{}
	var addOptions func(command string, arguments any)
	addOptions = func(command string, arguments any) {
		list, _ := arguments.([]any)
		for _, argument := range list {
			if token, ok := asMap(argument)["token"].(string); ok {
				features[command+" "+strings.ToUpper(token)] = true
			}
			addOptions(command, asMap(argument)["arguments"])
		}
	}
	var addCommands func(docs any)
	addCommands = func(docs any) {
		for name, doc := range asMap(docs) {
			features[strings.ToUpper(name)] = true
			addOptions(strings.ToUpper(name), asMap(doc)["arguments"])
			addCommands(asMap(doc)["subcommands"])
		}
	}
	addCommands(server.dial(t).query(t, "COMMAND", "DOCS"))
	return features
}

// asMap converts a reply that alternates between names and values.
func asMap(reply any) map[string]any {
	list, _ := reply.([]any)
	all := map[string]any{}
	for pair := range slices.Chunk(list, 2) {
		all[fmt.Sprint(pair[0])] = pair[1]
	}
	return all
}

func record(t *testing.T, file string, content []byte) {
	if err := os.WriteFile(file, content, 0o644); err != nil {
		t.Fatal(err)
	}
}

// A client that asks COMMAND for a newer command gets the reply of a server that has it.
func TestNewerCommandsAreDescribed(t *testing.T) {
	replies := map[string][]byte{}
	for _, version := range []string{needs.NewestRedis, needs.NewestValkey} {
		p := pairWith(t, startServer(t, needs.Redis(t, version), epoch))
		p.conn.query(t, "HELLO", "3")
		p.sess.feed(string(encode([]string{"HELLO", "3"})))
		for _, name := range newerCommandsOf(version) {
			reply, err := p.conn.ask(encode([]string{"COMMAND", "INFO", name}))
			if err != nil {
				t.Fatal(err)
			}
			replies[name] = bytes.TrimPrefix(reply, []byte("*1\r\n"))
			if d := p.do("COMMAND", "INFO", name); d != "" && !*updateNewer {
				t.Errorf("%s\nRun this test with -update-newer.", d)
			}
		}
	}
	if !*updateNewer {
		return
	}
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed) // it writes to memory, which cannot fail
	fmt.Fprintf(w, "*%d\r\n", len(replies))
	for _, name := range slices.Sorted(maps.Keys(replies)) {
		_, _ = w.Write(replies[name])
	}
	_ = w.Close()
	record(t, "command_newer.resp3.gz", packed.Bytes())
}
