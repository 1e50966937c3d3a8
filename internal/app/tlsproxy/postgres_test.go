package tlsproxy

import (
	"crypto/tls"
	"slices"
	"testing"
)

func TestPasswordsIn(t *testing.T) {
	for text, want := range map[string]string{
		"NEON=postgresql+psycopg://shop:a%40b@db.test/shop": "a@b",
		"DB_PASSWORD=two words":                             "two words",
		"psql \"host=db password='x y'\"":                   "x y",
		"jdbc:postgresql://db/shop?password=abc&ssl=true":   "abc",
	} {
		if got := PasswordsIn([]string{text}); !slices.Contains(got, want) {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
	if got := PasswordsIn([]string{"PWD=/srv", "REDIS_URL=redis://:abc@cache"}); got != nil {
		t.Errorf("other settings give %q", got)
	}
}

func TestOnlyARefusedLoginRequiresBinding(t *testing.T) {
	const startup, terminate = "\x00\x00\x00\x09\x00\x03\x00\x00\x00", "X\x00\x00\x00\x04"
	a, roots, _ := install(t)
	for name, c := range map[string]struct {
		reply, next   string
		ends, refuses bool
	}{
		"refused":   {reply: "R", ends: true, refuses: true},
		"content":   {reply: "R", next: terminate, ends: true},
		"killed":    {reply: "R"},
		"timed out": {ends: true},
	} {
		isRequired := false
		w := &wire{session: a.NewSession("db.test", &ChannelBinding{Require: func() { isRequired = true }})}
		client := tls.Client(w, &tls.Config{RootCAs: roots, ServerName: "db.test"})
		_, _ = client.Write([]byte(startup))
		if c.reply != "" {
			w.session.Encrypt([]byte(c.reply))
		}
		_, _ = client.Write([]byte(c.next))
		if c.ends {
			_ = client.CloseWrite()
		}
		w.session.Close()
		if isRequired != c.refuses || string(w.plain) != startup+c.next {
			t.Errorf("%s: binding is required: %v; the server got %q", name, isRequired, w.plain)
		}
	}
}
