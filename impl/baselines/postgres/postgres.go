// Package postgres implements the two common PostgreSQL locks, using pgx: a table row with an
// expiry time, and the server's advisory lock. They are baselines, common alternatives to a
// Redis lock.
//
// The row lock ([New]) is acquired with one conditional statement:
//
//   - It uses the server's clock (clock_timestamp, not now, which is the start of a
//     transaction that may have waited for the row).
//   - The row is never deleted, and the fencing token is taken from a sequence while the row
//     is locked, so it increases with every grant. If it were taken earlier, or stored in a
//     new row each time, a smaller token could be granted after a larger one.
//   - Acquire polls every 50 ms until ctx ends. Waiters are not notified of a release and are
//     not ordered.
//   - The holder is not notified when its lease expires. It may extend the lease.
//
// [NewRenewing] adds a renewer and an end of validity to that lock.
//
// The advisory lock ([NewAdvisory]) belongs to a session, and so to a connection. It has no
// TTL and no fencing token.
//
//   - Acquire waits in the server, in arrival order, with a lock_timeout just before the
//     context's deadline. If the context is canceled, pgx closes the connection and sends a
//     cancel request over another one.
//   - The holder checks its connection every third of the TTL and treats no reply within
//     another third as a loss. The server may keep the lock longer than that.
//
// Weaknesses of the row lock, with the scenarios that demonstrate them:
//
//   - A holder paused past the TTL keeps working while the next client holds the lock
//     (kleppmann-gc-pause).
//   - A delayed write can overwrite the next holder's unless the resource checks the fencing
//     token (delayed-write).
//   - Work that takes longer than the TTL continues without the lock (slow-work).
//   - A clock jump on the server frees a held lock early (kleppmann-clock-jump).
//   - The lock is unavailable while its single server is down (node-stall).
//
// Weaknesses of the advisory lock:
//
//   - A partitioned holder keeps the lock until the server's TCP connection times out, which
//     takes two hours with Linux defaults (partition-holder).
//   - A server restart frees all locks, and a paused holder does not notice
//     (crash-restart-amnesia).
package postgres

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/holdfast-io/holdfast/impl"
)

// The user and database that the locks connect with. Test servers require no password.
const (
	User     = "postgres"
	Database = "postgres"
)

// poolSize replaces pgx's default, which depends on the number of cores.
const poolSize = 10

// connect creates a pool for the environment's first node. It dials on first use.
func connect(env impl.Env) (*pgxpool.Pool, error) {
	node := env.Nodes[0]
	// The node's name serves as the host: the dialer below resolves it.
	config, err := pgxpool.ParseConfig(fmt.Sprintf("host=%s port=5432 user=%s dbname=%s sslmode=disable", node.Name, User, Database))
	if err != nil {
		return nil, fmt.Errorf("lock %q of client %q: %w", env.Name, env.Client, err)
	}
	config.MaxConns = poolSize
	config.ConnConfig.LookupFunc = func(_ context.Context, host string) ([]string, error) { return []string{host}, nil }
	config.ConnConfig.DialFunc = func(ctx context.Context, _, address string) (net.Conn, error) {
		return env.DialNode(ctx, address)
	}
	pool, err := pgxpool.NewWithConfig(context.Background(), config) // dials nothing yet
	if err != nil {
		return nil, fmt.Errorf("lock %q of client %q: %w", env.Name, env.Client, err)
	}
	return pool, nil
}

// classify converts a pgx error to a lock error. It is definite if nothing was sent. A server error
// is definite too, since a failed statement changes nothing, unless it can follow a commit (see
// afterCommit). Everything else is an unknown outcome.
// Source: Appendix A of PostgreSQL's documentation.
func classify(op, node, key string, err error) error {
	var connect *pgconn.ConnectError
	var reply *pgconn.PgError
	switch {
	case err == nil:
		return nil
	case errors.As(err, &connect) || pgconn.SafeToRetry(err):
		return impl.ErrUnreachable.With(op, node, key, err)
	case errors.As(err, &reply) && !afterCommit(reply.Code):
		return impl.ErrScript.With(op, node, key, err)
	}
	return impl.ErrUnknownOutcome.With(op, node, key, err)
}

// afterCommit: 40003 statement completion unknown, 08 connection exception, 57
// operator intervention, 58 system error, XX internal error.
func afterCommit(code string) bool {
	return slices.ContainsFunc([]string{"40003", "08", "57", "58", "XX"}, func(class string) bool { return strings.HasPrefix(code, class) })
}
