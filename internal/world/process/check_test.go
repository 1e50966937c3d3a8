package process

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"log"
	"net/http/httptest"
	"strings"
	"testing"
	"time"
)

func TestAdviceOnTLS(t *testing.T) {
	for name, c := range map[string]struct {
		server *tls.Config
		client func(*tls.Config)
		advice string
	}{
		"unknown authority": {nil, func(c *tls.Config) { c.RootCAs = x509.NewCertPool() }, "SSL_CERT_FILE"},
		"other name":        {nil, func(c *tls.Config) { c.ServerName = "other.invalid" }, "host name"},
		"not yet valid": {nil, func(c *tls.Config) { c.Time = func() time.Time { return time.Unix(-1e6, 0) } },
			"valid certificate"},
		"client certificate": {&tls.Config{ClientAuth: tls.RequireAnyClientCert}, func(*tls.Config) {}, "tls-auth-clients"},
		"client certificate in TLS 1.2": {&tls.Config{ClientAuth: tls.RequireAnyClientCert, MaxVersion: tls.VersionTLS12},
			func(*tls.Config) {}, "tls-auth-clients"},
	} {
		t.Run(name, func(t *testing.T) {
			server := httptest.NewUnstartedServer(nil)
			server.TLS, server.Config.ErrorLog = c.server, log.New(io.Discard, "", 0)
			server.StartTLS()
			defer server.Close()
			existing := Existing{Addr: server.Listener.Addr().String(), TLS: true}
			client := existing.directClient()
			defer client.Close()
			config := client.Options().TLSConfig
			config.RootCAs = x509.NewCertPool()
			config.RootCAs.AddCert(server.Certificate())
			c.client(config)
			err := check(t.Context(), client, existing, nil)
			if why, ok := errors.AsType[*Unfit](err); !ok || !strings.Contains(why.Try, c.advice) {
				t.Errorf("got %#v, want advice on %s", err, c.advice)
			}
		})
	}
}
