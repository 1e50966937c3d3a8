package secret

import (
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"unicode/utf16"

	"pgregory.net/rapid"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

type transform = func(string) string

func unchanged(s string) string { return s }

func jsonEscaped(s string) string {
	quoted, _ := json.Marshal(s) // a string cannot fail
	return strings.ReplaceAll(string(quoted[1:len(quoted)-1]), "/", `\/`)
}

func asciiEscaped(s string) (escaped string) {
	for _, unit := range utf16.Encode([]rune(s)) {
		escaped += fmt.Sprintf(`\u%04x`, unit)
	}
	return escaped
}

var fullLine = regexp.MustCompile(`(.{76})([^=])`)

func wrappedBase64(data []byte) string {
	return fullLine.ReplaceAllString(base64.StdEncoding.EncodeToString(data), "$1\r\n$2")
}

// A secret is escaped, encoded at any offset within other data, and escaped again. Only that data is hidden.
func TestEncodedSecretsAreHidden(t *testing.T) {
	needs.FixedSeed(t)
	escapes := rapid.SampledFrom([]transform{unchanged, url.QueryEscape, jsonEscaped, asciiEscaped})
	encoders := rapid.SampledFrom([]func([]byte) string{
		base64.StdEncoding.EncodeToString, base64.URLEncoding.EncodeToString, base64.RawURLEncoding.EncodeToString,
		wrappedBase64, hex.EncodeToString, func(data []byte) string { return fmt.Sprintf("%X", data) },
	})
	rapid.Check(t, func(t *rapid.T) {
		secret := "Z7" + rapid.StringMatching(`[ -~é🔑]{0,40}`).Draw(t, "middle") + "q9"
		around := rapid.StringMatching(`[a-z:?>~]{0,5}`)
		data := around.Draw(t, "before") + escapes.Draw(t, "inner")(secret) + around.Draw(t, "after")
		prefix := rapid.StringMatching(`[a-f]{0,3}`).Draw(t, "prefix")
		text := "GET " + escapes.Draw(t, "outer")(prefix+encoders.Draw(t, "encoder")([]byte(data))) + " -> nil"
		if got := NewRedactor(nil, []string{"API_TOKEN=" + secret}).Redact(text); got != "GET PASSWORD -> nil" {
			t.Errorf("%q became %q", text, got)
		}
	})
}

func TestEncodedDataWithoutASecretStays(t *testing.T) {
	needs.FixedSeed(t)
	r := NewRedactor(nil, []string{"CARD_PIN=4821", "DB_PASSWORD=shop", "STRIPE_KEY=Zq7stripe"})
	rapid.Check(t, func(t *rapid.T) {
		data := rapid.SliceOfN(rapid.Byte(), 0, 200).Draw(t, "data")
		if text := fmt.Sprintf("SET x%x %s", data, wrappedBase64(data)); len(r.FindKnown(text)) > 0 {
			t.Errorf("%q became %q", text, r.Redact(text))
		}
	})
}

func BenchmarkRedact(b *testing.B) {
	r := NewRedactor(nil, []string{"DB_PASSWORD=Zq7abcde", "API_TOKEN=Zq7token/ABCDEFGHIJ"})
	for b.Loop() {
		r.Redact("lock:shipping:7 9f86d081884c7d659a2feaa0c55ad015")
		r.Redact(`{"id": "7f3a9c", "task": "send_report", "args": [1, 2]}`)
	}
}
