package history

// Request is a client's request as it reaches a server of etcd or PostgreSQL. One that a fault has lost leaves no
// event. Its effect, if it has one, follows as an [Entry].
type Request struct {
	Client string `json:"client"`
	Node   string `json:"node"`
	// Name is the method of an RPC, such as Txn, or the first keyword of a statement, such as UPDATE.
	Name string `json:"name"`
}

func (f *validator) request(r *Request) {
	if r.Client == "" || r.Node == "" || r.Name == "" {
		f.problem("a request event needs client, node and name; it has %q, %q and %q", r.Client, r.Node, r.Name)
	}
}
