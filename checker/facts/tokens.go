package facts

import (
	"sort"
	"strings"
)

// followTokens handles locks that change their token with every renewal, by mapping all tokens of
// one hold to the first. A token follows another if the client replaces the old with the new
// while it holds the lock and has no acquire pending:
//
//	0    c1's SET leaves c1#1, TTL 10; c1 is granted the lock
//	3    c1's script finds c1#1 and leaves c1#2, TTL 10: the same hold goes on
//	13   c1#2 ends, and c1's lease with it
//
// A token that was seen before starts no new link: a delayed request restored it.
func (f *Facts) followTokens() {
	f.follows = map[string]string{}
	seen := map[string]bool{}
	owners := map[Place]string{}
	for i := range f.History.Events {
		e := &f.History.Events[i]
		s := e.Server
		if s == nil {
			continue
		}
		p := Place{s.Node, s.Key}
		was := owners[p]
		if was == s.Owner && s.PTTL != -2 { // as after every refusal
			continue
		}
		owners[p] = s.Owner
		if s.PTTL == -2 {
			owners[p] = ""
		}
		fresh := s.Owner != "" && !seen[s.Owner]
		seen[s.Owner] = true
		if was == s.Owner || was == "" || strings.Contains(was+s.Owner, ",") || IsError(s.Reply) {
			continue
		}
		if _, ok := f.follows[s.Owner]; !ok && !fresh {
			continue
		}
		if s.Client != "" && OwnerOf(was) == s.Client && OwnerOf(s.Owner) == s.Client && holdsOnly(f.byClient[s.Client], e.T) && f.token(was) != s.Owner {
			f.follows[s.Owner] = f.token(was)
		}
	}
}

// token returns the first token of the hold that owner belongs to.
func (f *Facts) token(owner string) string {
	if first, ok := f.follows[owner]; ok {
		return first
	}
	return owner
}

// holdsOnly reports whether a client holds a lock at t and has no acquire pending. The client's
// acquisitions must be in invoke order.
func holdsOnly(all []*Acquisition, t int64) bool {
	n := sort.Search(len(all), func(i int) bool { return all[i].Invoked > t })
	holds, released := false, 0
	// Another thread may have been refused any number of times since the grant.
	for i := n - 1; i >= 0 && (n-i <= MostThreads || !holds && released < MostThreads); i-- {
		a := all[i]
		switch {
		case a.Pending() || a.Done >= t:
			return false
		case a.Held() && (a.ReleaseIndex < 0 || a.ReleaseInvoked > t):
			holds = true
		case a.Held():
			released++
		}
	}
	return holds
}
