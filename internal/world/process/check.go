package process

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/internal/world/redis/redisadmin"
)

// Unfit is the error for an existing server that cannot be used.
type Unfit struct {
	Err error
	// Try suggests a fix to the user.
	Try string
}

// Error implements error.
func (u *Unfit) Error() string { return u.Err.Error() }

// Unwrap returns the error without the advice.
func (u *Unfit) Unwrap() error { return u.Err }

func unfit(try, format string, args ...any) error {
	return &Unfit{Err: fmt.Errorf(format, args...), Try: try}
}

// CheckServers checks that existing servers can be used. It rejects a server that does not answer, a
// replica, a Redis Cluster node, and two addresses of one server, which would count twice in a quorum.
// It writes nothing. Errors are [Unfit].
func CheckServers(ctx context.Context, servers []Existing) error {
	seen := map[string]string{} // address by run id
	for _, s := range servers {
		c := s.directClient()
		err := check(ctx, c, s, seen)
		if err := errors.Join(err, c.Close()); err != nil {
			return err
		}
	}
	return nil
}

func check(ctx context.Context, c *redis.Client, s Existing, seen map[string]string) error {
	var wantsCertificate atomic.Bool
	if config := c.Options().TLSConfig; config != nil {
		config.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
			wantsCertificate.Store(true)
			return &tls.Certificate{}, nil // the server may do without one
		}
	}
	if err := c.Ping(ctx).Err(); err != nil {
		return cmp.Or(s.tlsFailure(err, wantsCertificate.Load()), s.unreachable(err))
	}
	info, err := c.Info(ctx).Result()
	if err != nil {
		return unfit("grant the user permission to run INFO with ACL SETUSER", "the server at %s did not answer INFO: %w", s.Addr, err)
	}
	id := redisadmin.Field(info, "run_id")
	switch other, twice := seen[id]; {
	case twice && id != "":
		return unfit("list each server only once", "%s and %s are the same server, which would be counted twice in the quorum", other, s.Addr)
	case redisadmin.Field(info, "role") == "slave":
		primary := net.JoinHostPort(redisadmin.Field(info, "master_host"), redisadmin.Field(info, "master_port"))
		return unfit("--on redis://"+primary, "the server at %s is a replica of %s: use its primary", s.Addr, primary)
	case redisadmin.Field(info, "cluster_enabled") == "1":
		return unfit("--on process --topology cluster, which starts its own Redis Cluster",
			"the server at %s is a Redis Cluster node, which serves only some keys: use standalone servers", s.Addr)
	}
	seen[id] = s.Addr
	return nil
}

// tlsFailure returns an [Unfit] if a certificate explains the error of a failed PING, and otherwise nil.
// wantsCertificate is true if the server has asked for the client's.
func (s Existing) tlsFailure(err error, wantsCertificate bool) error {
	const untrusted = "the certificate of the server at %s is not trusted: %w"
	if _, ok := errors.AsType[x509.UnknownAuthorityError](err); ok {
		return unfit("set SSL_CERT_FILE to the certificate of the authority that has signed it", untrusted, s.Addr, err)
	}
	if _, ok := errors.AsType[x509.HostnameError](err); ok {
		return unfit("use a host name that the certificate lists as a subject alternative name", untrusted, s.Addr, err)
	}
	if _, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		return unfit("give the server a valid certificate, or check this machine's clock", untrusted, s.Addr, err)
	}
	if wantsCertificate && !answered(err) && !os.IsTimeout(err) {
		return unfit("set tls-auth-clients to optional or no on the server, or use --on process",
			"the server at %s requires a client certificate, which holdfast cannot send: %w", s.Addr, err)
	}
	return nil
}

// unreachable turns the error of a failed PING into an [Unfit] with advice.
func (s Existing) unreachable(err error) error {
	scheme := "redis"
	if s.TLS {
		scheme = "rediss"
	}
	msg := err.Error()
	isClosed := errors.Is(err, io.EOF) || errors.Is(err, syscall.ECONNRESET)
	var plain tls.RecordHeaderError
	switch {
	case strings.HasPrefix(msg, "NOAUTH") && s.Password == "" && s.Username != "":
		return unfit("set HOLDFAST_SERVERS_PASSWORD to the password of that user",
			"the server at %s requires a password: %w", s.Addr, err)
	case strings.HasPrefix(msg, "NOAUTH") && s.Password == "":
		return unfit("--on "+scheme+"://:PASSWORD@"+s.Addr+", or "+scheme+"://USER:PASSWORD@"+s.Addr, "the server at %s requires a password: %w", s.Addr, err)
	case strings.HasPrefix(msg, "WRONGPASS"), strings.HasPrefix(msg, "NOAUTH"), strings.Contains(msg, "invalid password"):
		return unfit("check the user name and password: --on "+scheme+"://USER:PASSWORD@"+s.Addr+", or "+scheme+"://:PASSWORD@"+s.Addr+" without a user; in a password, encode / @ and : as %2F %40 and %3A", "the server at %s rejected the user name or password: %w", s.Addr, err)
	case strings.Contains(msg, needlessPassword):
		return unfit("--on "+scheme+"://"+s.Addr+" without a password", "the server at %s has no password configured: %w", s.Addr, err)
	case strings.Contains(msg, "DB index"):
		return unfit("use a database number that exists on the server (they start at 0): --on "+scheme+"://"+s.Addr+"/0", "the server at %s has no database %d: %w", s.Addr, s.DB, err)
	case strings.HasPrefix(msg, "NOPERM"):
		return unfit("grant the user permission to run PING, INFO and every command that the lock uses", "the server at %s denied access to this user: %w", s.Addr, err)
	case strings.HasPrefix(msg, "LOADING"), strings.HasPrefix(msg, "BUSY"):
		return unfit("wait until it is ready", "the server at %s is busy: %w", s.Addr, err)
	case answered(err):
		return unfit("check the server's reply to: redis-cli -h HOST -p PORT ping", "the server at %s rejected the request: %w", s.Addr, err)
	case errors.As(err, &plain):
		return unfit("--on redis://"+s.Addr, "the server at %s does not use TLS: %w", s.Addr, err)
	case isClosed && s.TLS:
		return unfit("read the server's log; if it does not use TLS: --on redis://"+s.Addr,
			"the server at %s closed the connection: %w", s.Addr, err)
	case isClosed:
		return unfit("if it uses TLS: --on rediss://"+s.Addr, "the server at %s closed the connection: %w", s.Addr, err)
	}
	try := "start the server, or check the host and port"
	if s.TLS {
		try += "; if it does not use TLS: --on redis://" + s.Addr
	}
	return unfit(try, "the server at %s does not answer: %w", s.Addr, err)
}

// TryWriting writes and deletes a key on each server, because a server that is full or rejects writes
// would make a lock look faulty. The key begins with mark, which all keys of a run contain. Errors are
// [Unfit].
func TryWriting(ctx context.Context, servers []Existing, mark string) error {
	for _, s := range servers {
		c := s.directClient()
		err := tryWriting(ctx, c, s.Addr, mark+"check")
		if err := errors.Join(err, c.Close()); err != nil {
			return err
		}
	}
	return nil
}

func tryWriting(ctx context.Context, c *redis.Client, addr, key string) error {
	const ttl = 10 * time.Second // TTL, in case this process dies before the delete
	if err := c.Scan(ctx, 0, key, 1).Err(); err != nil {
		return unfit("grant the user permission to run SCAN, with which holdfast finds a run's keys to delete them",
			"the server at %s did not answer SCAN: %w", addr, err)
	}
	if err := c.Set(ctx, key, "holdfast was here", ttl).Err(); err != nil {
		try := "configure the server to accept writes"
		switch msg := err.Error(); {
		case strings.HasPrefix(msg, "OOM"):
			try = "give the server more memory: redis-cli config get maxmemory"
		case strings.HasPrefix(msg, "NOPERM"):
			try = "grant the user permission to write keys whose names contain holdfast:"
		case strings.HasPrefix(msg, "READONLY"):
			try = "use the primary's address"
		}
		return unfit(try, "the server at %s rejects writes: %w", addr, err)
	}
	if err := c.Del(ctx, key).Err(); err != nil {
		return unfit("grant the user permission to delete keys", "the server at %s did not delete the key %q: %w", addr, key, err)
	}
	return nil
}
