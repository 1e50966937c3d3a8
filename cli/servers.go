package cli

import (
	"encoding/csv"
	"fmt"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/holdfast-io/holdfast/cluster"
	"github.com/holdfast-io/holdfast/internal/files/secret"
	"github.com/holdfast-io/holdfast/store"
)

// serversVariable has the password of servers that run already where the address
// does not tell it: a command line can be seen by everybody on the machine, and
// the line that repeats a run has only the word PASSWORD.
const serversVariable = "HOLDFAST_SERVERS_PASSWORD"

// isAddress tells the address of servers that run already from the name of a
// world.
func isAddress(on string) bool {
	return strings.HasPrefix(on, "redis://") || strings.HasPrefix(on, "rediss://")
}

// withServersPassword puts the password into an address that has none, or has the
// word for one.
func withServersPassword(address string) string {
	password := os.Getenv(serversVariable)
	if password == "" {
		return address
	}
	scheme, rest, _ := strings.Cut(address, "://")
	user, hosts := "", rest
	if at := strings.LastIndexByte(rest, '@'); at >= 0 {
		name, given, _ := strings.Cut(rest[:at], ":")
		if given != secret.Word {
			return address
		}
		user, hosts = name, rest[at+1:]
	}
	return scheme + "://" + user + ":" + url.PathEscape(password) + "@" + hosts
}

// played gives a job its place: a world's name, or the address of servers, of
// which only the part without the password is kept with the run.
func played(j store.Job, on secret.Address) store.Job {
	j.World = on.String()
	if isAddress(j.World) {
		j.World, j.Servers, j.Address = string(cluster.External), on.String(), withServersPassword(on.Whole())
	}
	return j
}

// addressList is a flag with several addresses, separated by commas.
type addressList []secret.Address

// String implements [pflag.Value].
func (l *addressList) String() string {
	var shown []string
	for _, a := range *l {
		shown = append(shown, a.String())
	}
	return "[" + strings.Join(shown, ",") + "]"
}

// Type implements [pflag.Value].
func (l *addressList) Type() string { return "strings" }

// Set implements [pflag.Value]. What cannot be read may be a password anywhere.
func (l *addressList) Set(text string) error {
	items, err := csv.NewReader(strings.NewReader(text)).Read()
	if err != nil && text != "" {
		return fmt.Errorf("addresses are separated by commas; in a password, encode a comma as %%2C and a quote as %%22")
	}
	for _, item := range items {
		*l = append(*l, secret.Of(item))
	}
	return nil
}

// credentials is an address of a store with a user or a password.
var credentials = regexp.MustCompile(`(?i)(redis|rediss|valkey|valkeys|postgres|postgresql)://.*(@|password=)`)

// misplaced refuses an address with a password wherever it is not the value of a
// flag that keeps one secret: every other word may be printed, stored, or become
// the name of a file. A verb that is to take one declares its flag as a
// [secret.Address].
func misplaced(root *cobra.Command, args []string) error {
	cmd, _, err := root.Find(args)
	if err != nil {
		cmd = root
	}
	if end := slices.Index(args, "--"); cmd.Name() == testVerb && end >= 0 { // the program's words are redacted
		args = args[:end]
	}
	var places []string
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		if keepsSecret(f) {
			places = append(places, "--"+f.Name)
		}
	})
	for i, arg := range args {
		name, _, _ := strings.Cut(arg, "=")
		if !strings.HasPrefix(arg, "-") && i > 0 {
			name = args[i-1]
		}
		if !credentials.MatchString(arg) || keepsSecret(cmd.Flags().Lookup(strings.TrimPrefix(name, "--"))) {
			continue
		}
		if len(places) == 0 {
			return usage(cmd.CommandPath()+" --help", "%s does not accept an address with a password", cmd.CommandPath())
		}
		return usage(cmd.CommandPath()+" --help", "an address with a password must be passed with %s", strings.Join(places, " or "))
	}
	return nil
}

// redacted marks a flag whose value is passed to other programs, and redacted wherever it is shown.
const redacted = "holdfast-redacted"

func keepsSecret(f *pflag.Flag) bool {
	if f == nil {
		return false
	}
	if _, ok := f.Annotations[redacted]; ok {
		return true
	}
	switch f.Value.(type) {
	case *secret.Address, *addressList:
		return true
	}
	return false
}
