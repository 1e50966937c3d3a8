package secret

import (
	"errors"
	"fmt"
	"io"
	"net/url"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

func TestHide(t *testing.T) {
	for text, want := range map[string]string{
		"sim":                                  "sim",
		"redis://h:1,h:2/3":                    "redis://h:1,h:2/3",
		"redis://:s3cr3t@h:1,h:2/3":            "redis://:PASSWORD@h:1,h:2/3",
		"rediss://user:s3cr3t@h":               "rediss://user:PASSWORD@h",
		"redis://user:s3/c@r3:t@h":             "redis://user:PASSWORD@h",
		"redis://s3cr3t@h":                     "redis://PASSWORD@h",
		"redis://:s3c%72%33t@h":                "redis://:PASSWORD@h",
		"redis://h:1,redis://:s3cr3t@h:2":      "redis://h:PASSWORD@h:2",
		"redis://:s3cr3t@h:1,:s3cr3t@h:2":      "redis://:PASSWORD@h:2",
		"redis://h:1/0?password=s3cr3t":        "redis://h:1/0?PASSWORD",
		"redis://u:s3cr3t@h:1?password=s3cr3t": "redis://u:PASSWORD@h:1?PASSWORD",
		"redis://h?password=s3c@r3t":           "redis://PASSWORD",
		"redis://:s3c?r3t@h":                   "redis://PASSWORD",
		"redis:/:s3cr3t@h":                     "PASSWORD@h",
		"user:s3cr3t@h:6379":                   "PASSWORD@h:6379",
		":s3 cr3t@h":                           "PASSWORD@h",
	} {
		if got := Hide(text); got != want {
			t.Errorf("%s: %s, want %s", text, got, want)
		}
		if again := Hide(want); again != want {
			t.Errorf("%s becomes %s the second time", want, again)
		}
	}
}

// TestPasswordsOfAllKinds, raw or encoded, in an address, in a text around it,
// and in what a driver says.
func TestPasswordsOfAllKinds(t *testing.T) {
	needs.FixedSeed(t)
	rapid.Check(t, func(t *rapid.T) {
		password := "s3cr" + rapid.StringMatching(`[ -~]{0,6}`).Draw(t, "middle") + "3t"
		encode := rapid.SampledFrom([]func(string) string{
			url.QueryEscape, url.PathEscape, func(s string) string { return s },
		}).Draw(t, "encoding")
		form := rapid.SampledFrom([]string{"redis://:%s@h:1,h:2", "redis://u:%s@h", "postgres://u:%s@h/db", "redis://h?password=%s", "%s@h:6379"}).Draw(t, "form")
		a := Of(fmt.Sprintf(form, encode(password)))
		for _, text := range []string{
			a.String(), fmt.Sprint(a), fmt.Sprintf("%+v %#v", struct{ a Address }{a}, a),
			In("it says: " + fmt.Sprintf("%q", Of(fmt.Sprintf(form, url.QueryEscape(password))).String()) + " is wrong"),
			Without(fmt.Sprintf("%s, %q and %s", password, password, url.UserPassword("u", password)), password),
		} {
			if strings.Contains(text, "s3cr") || strings.Contains(text, "3t") {
				t.Errorf("%q in %s: %s", password, a.Whole(), text)
			}
		}
	})
}

func TestPasswordThatLooksEscaped(t *testing.T) {
	for _, password := range []string{`s3cr"%03t`, `s3cr\n%2541t`} {
		quoted := fmt.Sprintf("%q", password)
		for _, text := range []string{quoted, fmt.Sprintf("%q", quoted), url.QueryEscape(quoted)} {
			if got := Without(text, password); strings.Contains(got, "s3cr") {
				t.Errorf("%s is not hidden in %s", password, got)
			}
		}
	}
}

func TestIn(t *testing.T) {
	for text, want := range map[string]string{
		`x.yaml:2:5: "redis://:s3cr3t@h" is not right here`: `x.yaml:2:5: "redis://:PASSWORD@h" is not right here`,
		"see https://redis.io/docs?a=b and https://go.dev":  "see https://redis.io/docs?a=b and https://go.dev",
		"postgres://user@h/db: refused":                     "postgres://user@h/db: refused",
		"https://u:s3cr3t@h/x and redis://h:1":              "https://u:PASSWORD@h/x and redis://h:1",
	} {
		if got := In(text); got != want {
			t.Errorf("%s: %s, want %s", text, got, want)
		}
	}
}

func TestError(t *testing.T) {
	err := Error(fmt.Errorf("AUTH 's3cr3t': %w", io.EOF), "s3cr3t")
	if err.Error() != "AUTH '***': EOF" || !errors.Is(err, io.EOF) || Error(nil, "x") != nil {
		t.Errorf("%v", err)
	}
}
