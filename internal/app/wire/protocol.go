package wire

import (
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/world/framing"
)

// Protocol is all that the other packages need to handle one protocol.
type Protocol struct {
	// Name is the [trace.Kind] of the requests, and Title is the name for users.
	Name, Title string
	newDecoder  func() Decoder

	// Schemes are the schemes of a real server's URL, with the usual scheme first, and Port is its default port. A
	// protocol whose server is simulated has neither, and no framer.
	Schemes   []string
	Port      string
	NewFramer func(framing.Server) framing.Framer

	// The remaining fields are optional. An exported method describes each function of the same name.

	outcome func(replies string) (_ trace.Outcome, rejection string)
	// stableRequest and stableReply are needed if a server numbers things differently in equal runs.
	stableRequest, stableReply func(b []byte) []byte

	// newHandshake and isSessionControl are needed if a login has random parts.
	newHandshake     func(password string, keys KeyCache) handshake
	isSessionControl func(b []byte) bool
	// LoginTimeout is the advice for a server that speaks first, and hangs up if the login takes long in real time.
	LoginTimeout string

	// Locks, isCancellation and namesSession are needed if one session can wait for another.
	Locks                        *LockMonitor
	isCancellation, namesSession func(b []byte) bool

	// These are needed if holdfast can supply the server. NewHostedFramer is for a server with a [framing.Host].
	newRowDecoder   func() RowDecoder
	NewHostedFramer func(framing.Host) framing.Framer
	// IsTLSRequest reports whether the next reply to a client's latest write decides about TLS. GrantTLS changes that
	// reply, which a framer always makes a refusal.
	IsTLSRequest func(written []byte) bool
	GrantTLS     func(reply []byte)

	// OtherNames and OtherPorts also suggest that an address belongs to such a database.
	OtherNames, OtherPorts []string
	// CanClone is true if package backend can clone the server's databases.
	CanClone bool
}

// The names of the protocols.
const (
	Redis    = string(trace.Redis)
	Postgres = string(trace.Postgres)
	MySQL    = string(trace.MySQL)
	HTTP     = string(trace.HTTP)
)

// protocols has one entry for each protocol. Messages list them in this order.
var protocols = []*Protocol{
	{
		Name: Redis, Title: "Redis",
		newDecoder: func() Decoder { return NewRedisDecoder(nil) },
		outcome:    RedisOutcome,
	},
	{
		Name: Postgres, Title: trace.Postgres.Title(), Schemes: []string{"postgres", "postgresql"}, Port: "5432",
		newDecoder:  func() Decoder { return newPostgres() },
		NewFramer:   newPostgresFramer,
		outcome:     sqlOutcome,
		stableReply: withoutTableIDs,
		newHandshake: func(password string, keys KeyCache) handshake {
			return &postgresHandshake{password: password, keys: keys}
		},
		isSessionControl: isPostgresControl,
		Locks: &LockMonitor{
			Drivers: []string{"pgx", "postgres"}, Package: "github.com/jackc/pgx/v5/stdlib",
			Source: postgresSource, Waits: postgresWaits,
		},
		isCancellation: isPostgresCancellation,
		namesSession:   namesPostgresSession,
		newRowDecoder:  newPostgresRowDecoder,
		IsTLSRequest:   framing.IsPostgresTLSRequest,
		GrantTLS:       grantPostgresTLS,
		OtherNames:     []string{"pgsql"},
		OtherPorts:     []string{"6432"}, // PgBouncer
		CanClone:       true,
	},
	{
		Name: MySQL, Title: trace.MySQL.Title(), Schemes: []string{"mysql", "mariadb"}, Port: "3306",
		newDecoder:       func() Decoder { return newMySQL() },
		NewFramer:        func(framing.Server) framing.Framer { return &mysqlFramer{} },
		outcome:          sqlOutcome,
		stableRequest:    withoutStatementIDs,
		newHandshake:     func(password string, _ KeyCache) handshake { return &mysqlHandshake{password: password} },
		isSessionControl: isMySQLControl,
		LoginTimeout:     "raise the server's limit: SET GLOBAL connect_timeout = 600",
		Locks: &LockMonitor{
			Drivers: []string{"mysql"}, Package: "github.com/go-sql-driver/mysql",
			Source: mysqlSource, Waits: mysqlWaits,
		},
		isCancellation:  isMySQLCancellation,
		namesSession:    namesMySQLSession,
		newRowDecoder:   newMySQLRowDecoder,
		NewHostedFramer: newManagedMySQLFramer,
		IsTLSRequest:    isMySQLTLSRequest,
		GrantTLS:        offerMySQLTLS,
	},
	{
		Name: HTTP, Title: "HTTP", Schemes: []string{"http", "https"}, Port: "80",
		newDecoder: func() Decoder { return &http1{} },
		NewFramer:  func(framing.Server) framing.Framer { return &httpFramer{} },
	},
}

// Lookup returns the protocol with a name, or nil.
func Lookup(name string) *Protocol { return find(func(p *Protocol) bool { return p.Name == name }) }

// ForScheme returns the protocol of the URLs with a scheme, or nil.
func ForScheme(scheme string) *Protocol {
	return find(func(p *Protocol) bool { return slices.Contains(p.Schemes, scheme) })
}

func find(match func(*Protocol) bool) *Protocol {
	if i := slices.IndexFunc(protocols, match); i >= 0 {
		return protocols[i]
	}
	return nil
}

// Real returns the protocols of real servers.
func Real() []*Protocol {
	return slices.DeleteFunc(slices.Clone(protocols), func(p *Protocol) bool { return len(p.Schemes) == 0 })
}

// ListReal returns a word for each protocol of real servers, in the form "a, b or c".
func ListReal(word func(*Protocol) string) string {
	var words []string
	for _, p := range Real() {
		words = append(words, word(p))
	}
	last := len(words) - 1
	return strings.Join(words[:last], ", ") + " or " + words[last]
}

// NewDecoder returns a decoder for the protocol with a name, which must exist.
func NewDecoder(protocol string) Decoder { return Lookup(protocol).newDecoder() }

// Outcome returns the outcome of the replies to a request, which are joined by spaces, and
// [trace.Event.Rejection].
func (p *Protocol) Outcome(replies string) (_ trace.Outcome, rejection string) {
	if p.outcome == nil {
		return 0, ""
	}
	return p.outcome(replies)
}

// StableRequest returns what a client writes, without the parts that differ between equal runs.
func (p *Protocol) StableRequest(b []byte) []byte { return apply(p.stableRequest, b) }

// StableReply returns what a server writes, without the parts that differ between equal runs although no program
// depends on them.
func (p *Protocol) StableReply(b []byte) []byte { return apply(p.stableReply, b) }

func apply(change func([]byte) []byte, b []byte) []byte {
	if change == nil {
		return b
	}
	return change(b)
}

// IsSessionControl reports whether what a client writes only ends its session, or belongs to its login. A login has
// a random challenge of the server, or the client's process ID.
func (p *Protocol) IsSessionControl(b []byte) bool {
	return p.isSessionControl != nil && p.isSessionControl(b)
}

// IsCancellation reports whether a request asks the server to cancel another session's query.
func (p *Protocol) IsCancellation(b []byte) bool {
	return p.isCancellation != nil && p.isCancellation(b)
}

// NamesSession reports whether a query may act on a session by its ID.
func (p *Protocol) NamesSession(b []byte) bool { return p.namesSession != nil && p.namesSession(b) }
