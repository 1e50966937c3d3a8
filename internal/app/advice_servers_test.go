package app_test

import (
	"fmt"
	"time"
)

// These workers of adviceTable issue tickets on a real server. No number may be issued twice.

// session sends a request to a real server, and returns the first value of the reply, if any. A request is
// an SQL statement, or an HTTP method and a path. A session panics after an error, like [node.do].
type session func(request string) string

func numbersTicketsInRedis(n node, call session) {
	for { // an error is no reason to give up, so that a worker outlives the failover
		if reply, _ := n.try("SET", "lock", n.id, "NX", "PX", 2000); reply == "OK" {
			break
		}
		time.Sleep(retryDelay)
	}
	if n.fixed {
		call("POST /tickets?unique=true&number=" + call("GET /next"))
	} else {
		call("POST /tickets?number=" + n.do("INCR", "tickets"))
	}
	n.unlock("lock")
}

func callsWithoutRenewal(n node, call session) {
	n.acquire("lock")
	if n.fixed {
		_, stop := renewWhile(n.renewDespiteErrors)
		defer stop()
	}
	call(fmt.Sprintf("POST /tickets?unique=%t&number=%s", n.fixed, call("GET /next")))
	n.unlock("lock")
}

func locksInAutocommitMode(n node, sql session) {
	if n.fixed {
		sql("BEGIN")
	}
	sql("SELECT pg_advisory_xact_lock(1)")
	number := sql("SELECT count(*) + 1 FROM tickets")
	time.Sleep(shortWork)
	sql("INSERT INTO tickets VALUES (" + number + ")")
	if n.fixed {
		sql("COMMIT")
	}
}

func locksOnSecondConnection(n node, sql session) {
	guard := n.connect()
	guard("SELECT pg_advisory_lock(1)")
	if n.fixed {
		sql = guard
	}
	number := sql("SELECT count(*) + 1 FROM tickets")
	time.Sleep(shortWork)
	sql("INSERT INTO tickets VALUES (" + number + ")")
	guard("SELECT pg_advisory_unlock(1)")
}

func insertsBesideLock(n node, sql session) {
	guard := n.connect()
	guard("BEGIN")
	guard("SELECT pg_advisory_xact_lock(1)")
	number := sql("SELECT count(*) + 1 FROM tickets")
	if n.fixed {
		sql("INSERT INTO tickets VALUES (" + number + ", " + number + ") ON CONFLICT (unique_number) DO NOTHING")
	} else {
		sql("INSERT INTO tickets VALUES (" + number + ")")
	}
	guard("COMMIT")
}
