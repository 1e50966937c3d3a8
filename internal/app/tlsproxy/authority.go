// Package tlsproxy terminates the TLS of the programs under test, so that their requests are decoded and get faults
// as without it. The programs trust a throwaway certificate authority, whose key never leaves memory.
//
// The authority is never installed on the machine, and no client is asked for a certificate.
package tlsproxy

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"io"
	"math/big"
	"net"
	"strings"
	"sync"
	"time"
)

// Authority issues a certificate for any host.
type Authority struct {
	key, leafKey signer
	root         *x509.Certificate

	mu sync.Mutex
	// leaves has the certificates by their names.
	leaves map[string]*tls.Certificate
}

// signer signs deterministically, as in RFC 6979; see [Session].
type signer struct{ *ecdsa.PrivateKey }

func (s signer) Sign(_ io.Reader, digest []byte, options crypto.SignerOpts) ([]byte, error) {
	return s.PrivateKey.Sign(nil, digest, options)
}

// NewAuthority returns an authority with a new key.
func NewAuthority() (*Authority, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	leafKey, leafErr := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err = errors.Join(err, leafErr); err != nil {
		return nil, err
	}
	a := &Authority{key: signer{key}, leafKey: signer{leafKey}, leaves: map[string]*tls.Certificate{}}
	root := template("holdfast test authority", 1)
	root.IsCA, root.KeyUsage = true, x509.KeyUsageCertSign
	der, err := x509.CreateCertificate(rand.Reader, root, root, key.Public(), a.key)
	if err != nil {
		return nil, err
	}
	a.root, err = x509.ParseCertificate(der)
	return a, err
}

// template returns a certificate that is valid at every virtual time.
func template(name string, serialNumber int) *x509.Certificate {
	newYear := func(year int) time.Time { return time.Date(year, time.January, 1, 0, 0, 0, 0, time.UTC) }
	return &x509.Certificate{
		SerialNumber: big.NewInt(int64(serialNumber)), Subject: pkix.Name{CommonName: name},
		NotBefore: newYear(2000), NotAfter: newYear(2049), BasicConstraintsValid: true,
	}
}

// leaf returns a certificate for some host names and IP addresses. Empty names are ignored.
func (a *Authority) leaf(hosts ...string) (*tls.Certificate, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	id := strings.Join(hosts, " ")
	if a.leaves[id] != nil {
		return a.leaves[id], nil
	}
	leaf := template("holdfast test server", len(a.leaves)+2)
	leaf.KeyUsage, leaf.ExtKeyUsage = x509.KeyUsageDigitalSignature, []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}
	for _, host := range hosts {
		if ip := net.ParseIP(host); ip != nil {
			leaf.IPAddresses = append(leaf.IPAddresses, ip)
			host = "localhost" // the simulator knows that name only by its address
		}
		if host != "" {
			leaf.DNSNames = append(leaf.DNSNames, host)
		}
	}
	der, err := x509.CreateCertificate(rand.Reader, leaf, a.root, a.leafKey.Public(), a.key)
	if err != nil {
		return nil, err
	}
	a.leaves[id] = &tls.Certificate{Certificate: [][]byte{der}, PrivateKey: a.leafKey}
	return a.leaves[id], nil
}
