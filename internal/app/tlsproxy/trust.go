package tlsproxy

import (
	"crypto/sha1"
	"encoding/binary"
	"encoding/pem"
	"errors"
	"os"
	"path/filepath"
	"slices"
)

// The preload library opens these files in the place of the bundles that libraries and the JVM bring; see trust.c.
const (
	pemFile      = "trust/authority.pem"
	keyStoreFile = "authority.jks"
)

// fileVariables are the environment variables that name a file of trusted certificates.
var fileVariables = []string{
	"SSL_CERT_FILE", "NODE_EXTRA_CA_CERTS", "REQUESTS_CA_BUNDLE", "CURL_CA_BUNDLE", "AWS_CA_BUNDLE",
}

// Install writes the authority's certificate into the directory $HOLDFAST_PRIVATE. It returns the environment
// variables with which a program trusts the authority.
func (a *Authority) Install(dir string) (env []string, err error) {
	path := filepath.Join(dir, pemFile)
	text := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: a.root.Raw})
	err = errors.Join(
		os.Mkdir(filepath.Dir(path), 0o700),
		os.WriteFile(path, text, 0o600),
		os.WriteFile(filepath.Join(dir, keyStoreFile), a.keyStore(), 0o600),
	)
	for _, name := range fileVariables {
		env = append(env, name+"="+path)
	}
	return append(env, "SSL_CERT_DIR="+filepath.Dir(path)), err
}

// keyStore returns the certificate in Java's format JKS, with the usual password of a trust store.
func (a *Authority) keyStore() (store []byte) {
	const (
		magic, version, entries, trustedCertificate = 0xfeedfeed, 2, 1, 2
		password, salt                              = "changeit", "Mighty Aphrodite"
	)
	appendText := func(text string) {
		store = append(binary.BigEndian.AppendUint16(store, uint16(len(text))), text...)
	}
	for _, number := range []uint32{magic, version, entries, trustedCertificate} {
		store = binary.BigEndian.AppendUint32(store, number)
	}
	appendText("holdfast")
	store = binary.BigEndian.AppendUint64(store, uint64(a.root.NotBefore.UnixMilli()))
	appendText("X.509")
	store = append(binary.BigEndian.AppendUint32(store, uint32(len(a.root.Raw))), a.root.Raw...)

	var inUTF16 []byte
	for _, r := range password {
		inUTF16 = binary.BigEndian.AppendUint16(inUTF16, uint16(r))
	}
	sum := sha1.Sum(slices.Concat(inUTF16, []byte(salt), store))
	return append(store, sum[:]...)
}
