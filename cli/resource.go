package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/spf13/pflag"

	"github.com/holdfast-io/holdfast/internal/files/secret"
	"github.com/holdfast-io/holdfast/resource/value"
)

// passwordVariable has the password of the protected resource's server where
// the place does not tell it: a command line can be seen by everybody on the
// machine, and a run that is played again has stored none.
const passwordVariable = "HOLDFAST_RESOURCE_PASSWORD"

// resourceFlag is --resource, of all verbs that choose runs.
type resourceFlag struct {
	text  secret.Address
	place value.Place
}

func (r *resourceFlag) add(f *pflag.FlagSet) {
	f.Var(&r.text, "resource", "database for the resource that the lock protects: postgres://user@host/db, redis://host:port/0, sqlite or sqlite:FILE "+
		"(default: in memory); the password can be set in "+passwordVariable)
}

// parse reads the flag. What was written is not repeated: it may hold a
// password.
func (r *resourceFlag) parse(try string) error {
	p, err := value.ParsePlace(r.text.Whole())
	if err != nil {
		return usage(try, "--resource: %v", err)
	}
	r.place = withPassword(p)
	if p.Kind() == value.KindRedis && r.place.Password() == "" {
		// A word alone before the @ is a user, whom nobody asks for without a
		// password, or the password itself, as redis-cli reads it.
		scheme, rest, _ := strings.Cut(p.String(), "://")
		r.place, err = value.ParsePlace(scheme + "://" + rest[strings.LastIndexByte(rest, '@')+1:])
	}
	return err
}

func withPassword(p value.Place) value.Place {
	return p.WithPassword(os.Getenv(passwordVariable))
}

// reach says before the first run whether the store can be used.
func (r *resourceFlag) reach(ctx context.Context, has *stock) error {
	if err := has.reach(ctx, r.place); err != nil {
		return fmt.Errorf("--resource: %w", err)
	}
	return nil
}

// What PostgreSQL says (SQLSTATE) where the server is there and does not want.
const (
	pgNoRight  = "42501"
	pgNoColumn = "42703"
	pgNoEntry  = "28" // the class of all that is wrong with a user or a password
)

// reach says whether a store can be used, and what to do if it cannot.
func (h *stock) reach(ctx context.Context, p value.Place) error {
	if p.Kind() == value.KindBuiltin {
		return nil
	}
	if err := h.needsServers("a " + p.Kind() + " store"); err != nil {
		return err
	}
	err := h.servers.Reach(ctx, p)
	if err == nil {
		return nil
	}
	what, says := "start the server, or check the host, port and database name", ""
	if p.Kind() == value.KindRedis {
		says = refusal(err, passwordVariable)
	}
	var refused interface{ SQLState() string } // by PostgreSQL
	code := ""
	if errors.As(err, &refused) {
		code = refused.SQLState()
	}
	switch {
	case code == pgNoRight:
		what = "allow the user to create tables in the schema (GRANT USAGE, CREATE ON SCHEMA), or connect as another user"
	case code == pgNoColumn:
		what = "use another database, or another schema with ?search_path=: this one has a holdfast_resource table that holdfast did not create"
	case strings.HasPrefix(code, pgNoEntry) && p.Password() == "":
		what = "check the user name; if the server requires a password, set " + passwordVariable
	case strings.HasPrefix(code, pgNoEntry):
		what = "check the user name and password"
	case says != "":
		what = says
	case p.Kind() == value.KindSQLite:
		what = "choose a file in a writable directory"
	case p.Password() == "":
		what += "; if it requires a password, set " + passwordVariable
	default:
		what += ", user and password"
	}
	return fmt.Errorf("%w\nTry: %s", err, what)
}
