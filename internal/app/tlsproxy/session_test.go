package tlsproxy

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// wire is a client's connection to a session.
type wire struct {
	net.Conn
	session *Session
	// hello is the client's first record, and plain is what the session has decrypted.
	hello, plain []byte
	inbox        bytes.Buffer
	err          error
}

func (w *wire) SetWriteDeadline(time.Time) error { return nil }

func (w *wire) Read(b []byte) (int, error) { return w.inbox.Read(b) }

func (w *wire) Write(b []byte) (int, error) {
	if w.hello == nil {
		w.hello = bytes.Clone(b)
	}
	plain, reply, err := w.session.Decrypt(b)
	w.plain, w.err = append(w.plain, plain...), err
	w.inbox.Write(reply)
	return len(b), nil
}

func install(t *testing.T) (a *Authority, roots *x509.CertPool, dir string) {
	a, err := NewAuthority()
	if err != nil {
		t.Fatal(err)
	}
	dir, roots = t.TempDir(), x509.NewCertPool()
	if _, err := a.Install(dir); err != nil {
		t.Fatal(err)
	}
	text, _ := os.ReadFile(filepath.Join(dir, pemFile))
	roots.AppendCertsFromPEM(text)
	return a, roots, dir
}

func dial(t *testing.T, a *Authority, config *tls.Config) (*wire, *tls.Conn) {
	w := &wire{session: a.NewSession(config.ServerName, nil)}
	t.Cleanup(w.session.Close)
	return w, tls.Client(w, config)
}

func TestSessionCarriesPlainText(t *testing.T) {
	a, roots, _ := install(t)
	for host, version := range map[string]uint16{"pay.test": tls.VersionTLS13, "127.0.0.1": tls.VersionTLS12} {
		w, client := dial(t, a, &tls.Config{RootCAs: roots, ServerName: host, MaxVersion: version})
		w.session.Encrypt([]byte("220 ready")) // a mail server speaks first
		if _, err := client.Write([]byte("EHLO")); err != nil {
			t.Fatal(host, err)
		}
		greeting := make([]byte, 100)
		n, err := client.Read(greeting)
		if string(w.plain) != "EHLO" || string(greeting[:n]) != "220 ready" {
			t.Errorf("%s: the server got %q, and the client %q with %v", host, w.plain, greeting[:n], err)
		}
	}
}

func TestDistrustIsExplained(t *testing.T) {
	a, _, _ := install(t)
	w, client := dial(t, a, &tls.Config{RootCAs: x509.NewCertPool(), ServerName: "pay.test"})
	if client.Handshake() == nil || w.err == nil || !strings.Contains(w.err.Error(), "SSL_CERT_FILE") {
		t.Errorf("got %v", w.err)
	}
}

func TestNoFileHasTheKey(t *testing.T) {
	a, _, dir := install(t)
	key, _ := a.key.Bytes()
	for _, name := range []string{pemFile, keyStoreFile} {
		content, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil || bytes.Contains(content, key) || bytes.Contains(content, []byte("PRIVATE")) {
			t.Errorf("%s is missing or has the key: %v", name, err)
		}
	}
}

// If this fails with a new release of Go, verdicts stay the same, but services that connect with TLS while they start
// become slower to test.
func TestHandshakesRepeat(t *testing.T) {
	a, roots, _ := install(t)
	// With its default key share, the client would only be asked for another hello, and that request has no key.
	curves := []tls.CurveID{tls.X25519}
	w, client := dial(t, a, &tls.Config{RootCAs: roots, ServerName: "pay.test", CurvePreferences: curves})
	if err := client.Handshake(); err != nil {
		t.Fatal(err)
	}
	answer := func() []byte {
		s := a.NewSession("pay.test", nil)
		defer s.Close()
		_, reply, _ := s.Decrypt(w.hello)
		return reply
	}
	if first, second := answer(), answer(); len(first) == 0 || !bytes.Equal(first, second) {
		t.Error("two answers to one hello differ")
	}
	t.Setenv("GODEBUG", "cryptocustomrand=0")
	if first, second := answer(), answer(); bytes.Equal(first, second) {
		t.Error("the user's GODEBUG has no effect, on which the test of a handshake that differs relies")
	}
}
