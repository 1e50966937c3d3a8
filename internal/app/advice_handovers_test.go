package app_test

// These workers of adviceTable pass work on, or claim it.

func ignoresLostClaim(n node) {
	isFirst := n.do("SADD", "claimed", 7) == "1"
	if isFirst || !n.fixed {
		n.pay()
	}
}

// popsBeforeWork accepts a job, and runs the oldest one.
func popsBeforeWork(n node) {
	n.do("EVAL", `redis.call("sadd", KEYS[1], ARGV[1]) return redis.call("rpush", KEYS[2], ARGV[1])`,
		2, "accepted", "jobs", n.id)
	if n.fixed {
		job := n.do("LINDEX", "jobs", 0)
		n.do("SADD", "done", job)
		n.do("LREM", "jobs", 1, job)
	} else {
		n.do("SADD", "done", n.do("LPOP", "jobs"))
	}
}

func (n node) hasLostNoJob() bool {
	const countLost = `local lost = 0
		for _, job in ipairs(redis.call("smembers", KEYS[1])) do
			local isDone = redis.call("sismember", KEYS[2], job) == 1
			if not isDone and not redis.call("lpos", KEYS[3], job) then lost = lost + 1 end
		end
		return lost`
	return n.do("EVAL", countLost, 3, "accepted", "done", "jobs") == "0"
}

// queuesInsideTransaction issues a ticket in the first worker. The job of the second issues the next ticket.
func queuesInsideTransaction(n node, sql session) {
	if n.id > 1 {
		if n.do("BLPOP", "jobs", 2) != "" {
			sql("INSERT INTO tickets SELECT count(*) + 1 FROM tickets")
		}
		return
	}
	sql("BEGIN")
	sql("INSERT INTO tickets SELECT count(*) + 1 FROM tickets")
	if n.fixed {
		sql("COMMIT")
	}
	n.do("RPUSH", "jobs", "next")
	if !n.fixed {
		sql("COMMIT")
	}
}
