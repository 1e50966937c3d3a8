package saferegion

// judge records the harm that a rival can do at a moment. The rival takes no time and reaches every node
// that is up. A lost key never returns, so a rival that got in earlier could also get in now.
func (e *explorer) judge(m moment) {
	if m.holder < reading {
		return
	}
	// The rival has the nodes that did not vote for the holder, and needs some that did.
	needed := e.quorum - (e.Nodes - e.quorum)
	for group := range m.groups(needed) {
		if len(group) < needed || !m.areFree(group) {
			continue
		}
		if believing := e.whileValid(m); !believing.isEmpty() {
			e.answer.TwoHolders = min(e.answer.TwoHolders, m.faults())
		}
		if m.holder == writing && (!e.IsFenced || e.mayRepeatToken(m.state, group)) {
			e.answer.LostUpdate = min(e.answer.LostUpdate, m.faults())
		}
	}
}

func (s state) areFree(group []int) bool {
	for _, i := range group {
		if s.votes[i].hasKey || s.votes[i].isDown {
			return false
		}
	}
	return true
}

// mayRepeatToken reports whether a rival with these votes can get the holder's token. With any other
// token, the resource refuses one of the two clients.
func (e *explorer) mayRepeatToken(s state, group []int) bool {
	// Earlier attempts have left each counter at 0 or 1. The holder's nodes are numbered first.
	for ahead := range 1 << e.Nodes {
		counter := func(node int) int { return ahead >> node & 1 }
		var holderToken, rivalToken int
		for node := range e.quorum {
			holderToken = max(holderToken, counter(node)+1)
		}
		for node := e.quorum; node < e.Nodes; node++ {
			rivalToken = max(rivalToken, counter(node)+1)
		}
		for _, node := range group {
			if s.votes[node].forgotToken {
				rivalToken = max(rivalToken, counter(node)+1)
			} else {
				rivalToken = max(rivalToken, counter(node)+2)
			}
		}
		if rivalToken == holderToken {
			return true
		}
	}
	return false
}
