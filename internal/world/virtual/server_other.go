//go:build !linux

package virtual

// Server is a server process in virtual time. There is none on this platform.
type Server struct{ Waiting func() error }

// PrepareServers always fails on this platform.
func PrepareServers() error { return errPlatform() }

// PostgresLibrary always fails on this platform.
func PostgresLibrary() (string, error) { return "", errPlatform() }

// StartServer always fails on this platform.
func StartServer([]string, string) (*Server, error) { return nil, errPlatform() }

// Turn always fails on this platform.
func (*Server) Turn(_, _, _ int64, _ []byte) (int64, []byte, error) { return 0, nil, ErrUnable }

// Freeze always fails on this platform.
func (*Server) Freeze() error { return ErrUnable }

// Copy always fails on this platform.
func (*Server) Copy(string) (*Server, error) { return nil, ErrUnable }

// Kill does nothing.
func (*Server) Kill() {}

// Close does nothing.
func (*Server) Close() {}

// DatabaseLibrary always fails on this platform.
func DatabaseLibrary(string) (string, error) { return "", errPlatform() }
