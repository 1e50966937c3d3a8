package cli

import (
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// shown returns a URL without its password.
func shown(t *testing.T, text string) string {
	t.Helper()
	u, err := url.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	if u.User = url.User(u.User.Username()); u.User.Username() == "" {
		u.User = nil
	}
	return u.String()
}

// checkNoPassword fails the test if the password appears in the output or in any file under dir.
func checkNoPassword(t *testing.T, dir string, r result) {
	t.Helper()
	if strings.Contains(r.out+r.errs, "s3cr3t") {
		t.Errorf("the password is printed:\n%s%s", r.out, r.errs)
	}
	err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		b, err := os.ReadFile(path)
		if strings.Contains(string(b), "s3cr3t") {
			t.Errorf("%s has the password", path)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

// The error for an invalid address does not repeat the address.
func TestResourceThatCannotBeRead(t *testing.T) {
	for _, args := range [][]string{{"run", "calm"}, {"matrix"}, {"gate"}} {
		for _, place := range []string{"mysql://u:s3cr3t@h/db", "postgres://u:s3/cr3t@h/db", "postgres://u@h/db?password=s3cr3t"} {
			r := invoke(t, append(args, "--resource", place)...)
			if r.code != exitUsage || !strings.Contains(r.errs, "--resource: use postgres://") || strings.Contains(r.errs, "s3") {
				t.Errorf("%v %s: exit code %d\n%s", args, place, r.code, r.errs)
			}
		}
		if r := invoke(t, append(args, "--resource", "")...); r.code != exitUsage || !strings.Contains(r.errs, "--resource is empty") {
			t.Errorf("%v: an empty resource: exit code %d\n%s", args, r.code, r.errs)
		}
	}
}
