package reported

// These sound locks keep one hold in several keys, of which one never expires. A server may evict only that one.

// ranked admits the lowest member of a sorted set. Each member has an expiring key as its heartbeat, and the release
// answers by the set alone.
func ranked(k *lock) {
	const beat = `local function beat(token) return KEYS[1] .. ":beat:" .. token end `
	k.take = k.script(beat + `local head = redis.call("ZRANGE", KEYS[1], 0, 0)[1]
		if head and redis.call("EXISTS", beat(head)) == 1 then return 0 end
		if head then redis.call("ZREM", KEYS[1], head) end
		redis.call("ZADD", KEYS[1], 0, ARGV[1]) redis.call("SET", beat(ARGV[1]), ARGV[1], "PX", ARGV[2]) return 1`)
	k.keep = k.script(beat + `if not redis.call("ZSCORE", KEYS[1], ARGV[1]) then return 0 end
		return redis.call("PEXPIRE", beat(ARGV[1]), ARGV[2])`)
	k.drop = k.script(beat + `redis.call("DEL", beat(ARGV[1])) return redis.call("ZREM", KEYS[1], ARGV[1])`)
}

// baton passes the only element of a list from holder to holder. A marker records that the element was created, and
// the element of a holder whose key has expired is replaced.
func baton(k *lock) {
	const keys = `local spare, marker = KEYS[1] .. ":spare", KEYS[1] .. ":created" `
	k.take = k.script(keys + `local isFirst = redis.call("SET", marker, "yes", "NX")
		local isAbandoned = redis.call("EXISTS", KEYS[1], spare) == 0
		if not (isFirst or isAbandoned or redis.call("RPOP", spare)) then return 0 end
		redis.call("SET", KEYS[1], ARGV[1], "PX", ARGV[2]) return 1`)
	k.drop = k.script(keys + mine + `redis.call("RPUSH", spare, "baton") return redis.call("DEL", KEYS[1])`)
}
