package wire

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
