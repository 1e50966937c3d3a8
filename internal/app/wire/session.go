package wire

import "bytes"

// IsSessionControl reports whether what a client writes belongs to its login, which has a random
// challenge of the server's or the client's process ID, or only ends its session.
func IsSessionControl(protocol string, b []byte) bool {
	switch protocol {
	case Postgres: // the startup message has no type, and begins with its length
		return len(b) > 0 && (b[0] == 0 || b[0] == 'p' || b[0] == 'X')
	case MySQL: // a command begins with packet number 0
		return len(b) > 3 && b[3] != 0 || string(b) == "\x01\x00\x00\x00\x01"
	}
	return false
}

// WithoutStatementIDs returns what a client writes, without the IDs of MySQL's prepared
// statements. The server numbers them across connections, so they differ between equal runs.
func WithoutStatementIDs(protocol string, b []byte) []byte {
	if protocol != MySQL {
		return b
	}
	const reset, idEnd = 0x1a, 5
	commands := []byte{mysqlExecute, mysqlFetch, mariaDBBulkExec, MySQLSendLongData, MySQLCloseStatement, reset}
	b = bytes.Clone(b)
	for _, payload, rest, ok := MySQLPacket(b); ok; _, payload, rest, ok = MySQLPacket(rest) {
		if len(payload) >= idEnd && bytes.Contains(commands, payload[:1]) {
			clear(payload[1:idEnd])
		}
	}
	return b
}

// WithoutTableIDs returns a server's reply without the IDs of the tables that PostgreSQL's results come from. They
// change whenever a setup creates its tables again.
func WithoutTableIDs(protocol string, b []byte) []byte {
	if protocol != Postgres {
		return b
	}
	const firstColumn, idSize, attributes = 7, 4, 18
	var result []byte
	for message := range PostgresMessages(b) {
		result = append(result, message...)
		if message[0] != 'T' || len(message) < firstColumn {
			continue
		}
		_, column := cString(result[len(result)-len(message)+firstColumn:])
		for ; len(column) >= attributes; _, column = cString(column[attributes:]) {
			clear(column[:idSize])
		}
	}
	if len(result) != len(b) { // b begins or ends inside a message
		return b
	}
	return result
}
