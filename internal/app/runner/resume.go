package runner

// resumable is a connection to a real server whose login can be made to look like an earlier login.
type resumable interface {
	Login() any
	Resume(login any, restart func())
}

func (t *tap) resumable() (resumable, bool) {
	conn := t.Conn
	if marked, ok := conn.(markedConn); ok {
		conn = marked.Conn
	}
	r, ok := conn.(resumable)
	return r, ok
}

// Login returns what [tap.Resume] needs in a later run, or nil.
func (t *tap) Login() any {
	if r, ok := t.resumable(); ok {
		return r.Login()
	}
	return nil
}

// Resume makes the connection's login look like an earlier login, which the copy of a program remembers.
func (t *tap) Resume(login any) {
	if r, ok := t.resumable(); ok {
		r.Resume(login, t.client.RestartAtOnce)
	}
}

// Comparable returns a reply without the parts that differ between runs although no program depends on them.
func (t *tap) Comparable(reply []byte) []byte { return t.protocol().StableReply(reply) }
