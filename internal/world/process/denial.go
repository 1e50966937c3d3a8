package process

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/core/files/secret"
)

// Denial is the error for a request that an existing server has rejected for lack of a password or a permission. What a
// lock does after that says nothing about its code.
type Denial struct {
	// Reply is the server's error, which names what is missing.
	Reply string
}

// Error implements error.
func (d *Denial) Error() string {
	advice := "Grant the user that command, key or channel with ACL SETUSER (ACL LOG lists what was denied)"
	if containsAny(d.Reply, loginErrors) {
		advice = "Give holdfast the right user and password in --on, and give the lock none of its own"
	}
	return fmt.Sprintf("the server has denied a request: %.300s. %s, or use --on process", d.Reply, advice)
}

// needlessPassword is in the reply to AUTH without a user if the server has no password. HELLO accepts any then.
const needlessPassword = "without any password"

var (
	// loginErrors are in the replies about a missing or wrong password.
	loginErrors = []string{"NOAUTH ", "WRONGPASS ", needlessPassword}
	// permissionErrors are in the replies about a missing permission. Inside a script, Redis 7.0 and earlier use the
	// second, and later versions the third.
	permissionErrors = []string{"NOPERM ", "The user executing the script can", "ACL failure in script"}
)

func containsAny(text string, phrases []string) bool {
	return slices.ContainsFunc(phrases, func(phrase string) bool { return strings.Contains(text, phrase) })
}

// denialIn returns the denial that an error reply reports, or nil.
func denialIn(reply string) *Denial {
	if !containsAny(reply, loginErrors) && !containsAny(reply, permissionErrors) {
		return nil
	}
	return &Denial{secret.Redact(strings.Trim(reply, "-.\r\n"))}
}

// deniedLabel matches the denial of a command that only labels a connection. No lock depends on those, but holdfast and
// most client libraries send them.
var deniedLabel = regexp.MustCompile(`^-NOPERM .* 'client\|set(name|info)' command`)
