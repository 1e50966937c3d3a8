package scripted

// design is the scripts of a lock. An empty one is that of the usual lock with SET NX PX. An empty
// line separates scripts that are sent one after the other, for as long as they succeed.
type design struct{ name, acquire, release, extend string }

// prelude names what every script of a design needs.
const prelude = `local K, token, ttl = KEYS[1], ARGV[1], tonumber(ARGV[2])
local t = redis.call("TIME") local now = t[1] * 1000 + math.floor(t[2] / 1000)
local function take(value, px) return redis.call("SET", K, value or token, "NX", "PX", px or ttl) end
local function mine() return redis.call("GET", K) == token end
`

// soundDesigns are correct locks that use their keys in unusual ways.
var soundDesigns = []design{
	{
		name: "lease in a score",
		acquire: `redis.call("ZREMRANGEBYSCORE", K, "-inf", now - 1)
if redis.call("ZCARD", K) > 0 then return 0 end
redis.call("ZADD", K, now + ttl, token) return redis.call("PEXPIRE", K, ttl * 3)`,
		release: `return redis.call("ZREM", K, token)`,
		extend: `local ends = tonumber(redis.call("ZSCORE", K, token) or 0) if ends < now then return 0 end
redis.call("ZADD", K, now + ttl, token) return redis.call("PEXPIRE", K, ttl * 3)`,
	},
	{
		name: "lease in a field",
		acquire: `if tonumber(redis.call("HGET", K, "until") or 0) >= now then return 0 end
redis.call("HSET", K, "owner", token, "until", now + ttl) return 1`,
		release: `return redis.call("HGET", K, "owner") == token and redis.call("DEL", K) or 0`,
		extend: `if redis.call("HGET", K, "owner") ~= token or tonumber(redis.call("HGET", K, "until")) < now then return 0 end
redis.call("HSET", K, "until", now + ttl) return 1`,
	},
	{
		name: "lease in the value",
		acquire: `local v = redis.call("GET", K)
if v and tonumber(string.match(v, "^%d+")) >= now then return 0 end
redis.call("SET", K, string.format("%.0f:%s", now + ttl, token)) return 1`,
		release: `return string.match(redis.call("GET", K) or "", ":(.*)") == token and redis.call("DEL", K) or 0`,
		extend: `local ends, owner = string.match(redis.call("GET", K) or "", "^(%d+):(.*)")
if owner ~= token or tonumber(ends) < now then return 0 end redis.call("SET", K, string.format("%.0f:%s", now + ttl, token)) return 1`,
	},
	{
		name: "hash with metadata",
		acquire: `if redis.call("EXISTS", K) == 1 then return 0 end
redis.call("HSET", K, "owner", token, "host", "worker-a", "since", now) return redis.call("PEXPIRE", K, ttl)`,
		release: `return redis.call("HGET", K, "owner") == token and redis.call("DEL", K) or 0`,
		extend:  `return redis.call("HGET", K, "owner") == token and redis.call("PEXPIRE", K, ttl) or 0`,
	},
	{
		name:    "owner in a second key",
		acquire: `if not take("locked") then return 0 end redis.call("SET", K .. ":owner", token, "PX", ttl) return 1`,
		release: `return redis.call("GET", K .. ":owner") == token and redis.call("DEL", K, K .. ":owner") or 0`,
		extend:  `if redis.call("GET", K .. ":owner") ~= token then return 0 end redis.call("PEXPIRE", K .. ":owner", ttl) return redis.call("PEXPIRE", K, ttl)`,
	},
	{
		name:    "owner in a second key without expiry",
		acquire: `if not take("1") then return 0 end redis.call("SET", K .. ":owner", token) return 1`,
		release: `if redis.call("GET", K .. ":owner") ~= token then return 0 end redis.call("DEL", K .. ":owner") return redis.call("DEL", K)`,
		extend:  `return redis.call("GET", K .. ":owner") == token and redis.call("PEXPIRE", K, ttl) or 0`,
	},
	{
		name:    "metadata without expiry",
		acquire: `if not take() then return 0 end redis.call("HSET", K .. ":meta", "holder", token, "since", now) return 1`,
		release: `return mine() and redis.call("DEL", K, K .. ":meta") or 0`,
	},
	{
		name:    "last holder for an hour",
		acquire: `if not take() then return 0 end redis.call("SET", K .. ":last", token, "EX", 3600) return 1`,
	},
	{
		name: "statistics",
		acquire: `local ok = take() redis.call("HINCRBY", K .. ":stats", ok and "granted" or "refused", 1)
redis.call("EXPIRE", K .. ":stats", 86400) return ok and 1 or 0`,
	},
	{
		name: "list of waiters",
		acquire: `if take() then redis.call("ZREM", K .. ":waiters", token) return 1 end
redis.call("ZADD", K .. ":waiters", now, token) return 0`,
	},
	{
		name:    "last refused client",
		acquire: `if take() then return 1 end redis.call("SET", K .. ":wanted", token, "PX", 500) return 0`,
	},
	{
		name: "tombstone",
		release: `if not mine() then return redis.call("EXISTS", K .. ":released:" .. token) end
redis.call("SET", K .. ":released:" .. token, token, "PX", ttl * 10) return redis.call("DEL", K)`,
	},
	{
		name:    "release by renaming",
		release: `if not mine() then return 0 end redis.call("RENAME", K, K .. ":previous") return 1`,
	},
	{
		name: "release by a marker",
		acquire: `local v = redis.call("GET", K) if v and v ~= "free" then return 0 end
redis.call("SET", K, token, "PX", ttl) return 1`,
		release: `if not mine() then return 0 end redis.call("SET", K, "free") return 1`,
	},
	{
		name: "release by an empty value",
		acquire: `local v = redis.call("GET", K) if v and v ~= "" then return 0 end
redis.call("SET", K, token, "PX", ttl) return 1`,
		release: `if not mine() then return 0 end redis.call("SET", K, "", "PX", ttl) return 1`,
	},
	{
		name:    "count in the value",
		acquire: `return take(token .. ":1") and 1 or 0`,
		release: `if redis.call("GET", K) ~= token .. ":1" then return 0 end
redis.call("SET", K, token .. ":0", "KEEPTTL") return redis.call("DEL", K)`,
		extend: `return redis.call("GET", K) == token .. ":1" and redis.call("PEXPIRE", K, ttl) or 0`,
	},
	{
		name:    "set of holders",
		acquire: `if redis.call("SCARD", K) > 0 then return 0 end redis.call("SADD", K, token) return redis.call("PEXPIRE", K, ttl)`,
		release: `return redis.call("SREM", K, token)`,
		extend:  `return redis.call("SISMEMBER", K, token) == 1 and redis.call("PEXPIRE", K, ttl) or 0`,
	},
	{
		name: "key for each holder",
		acquire: `local holder = redis.call("GET", K)
if holder and redis.call("EXISTS", K .. ":" .. holder) == 1 then return 0 end
redis.call("SET", K, token) redis.call("SET", K .. ":" .. token, "alive", "PX", ttl) return 1`,
		release: `return mine() and redis.call("DEL", K .. ":" .. token) or 0`,
		extend:  `return mine() and redis.call("PEXPIRE", K .. ":" .. token, ttl) or 0`,
	},
	{
		name: "one hash for all locks",
		acquire: `local v = redis.call("HGET", "locks", K)
if v and tonumber(string.match(v, "^%d+")) >= now then return 0 end
redis.call("HSET", "locks", K, string.format("%.0f:%s", now + ttl, token)) return 1`,
		release: `return string.match(redis.call("HGET", "locks", K) or "", ":(.*)") == token and redis.call("HDEL", "locks", K) or 0`,
		extend: `local ends, owner = string.match(redis.call("HGET", "locks", K) or "", "^(%d+):(.*)")
if owner ~= token or tonumber(ends) < now then return 0 end redis.call("HSET", "locks", K, string.format("%.0f:%s", now + ttl, token)) return 1`,
	},
	{
		name: "one sorted set for all locks",
		acquire: `if tonumber(redis.call("ZSCORE", "ends", K) or 0) >= now then return 0 end
redis.call("ZADD", "ends", now + ttl, K) redis.call("HSET", "owners", K, token) return 1`,
		release: `if redis.call("HGET", "owners", K) ~= token then return 0 end
redis.call("HDEL", "owners", K) return redis.call("ZREM", "ends", K)`,
		extend: `local ends = tonumber(redis.call("ZSCORE", "ends", K) or 0)
if redis.call("HGET", "owners", K) ~= token or ends < now then return 0 end
redis.call("ZADD", "ends", now + ttl, K) return 1`,
	},
	{
		name: "last holder of any lock",
		acquire: `if not take() then return 0 end
redis.call("SET", "last", token, "PX", ttl) redis.call("INCR", "grants") return 1`,
	},
	{
		name:    "registry of all locks",
		acquire: `if not take() then return 0 end redis.call("SADD", "locks", K) return 1`,
		release: `if not mine() then return 0 end redis.call("SREM", "locks", K) return redis.call("DEL", K)`,
	},
	{
		name: "fence as the value",
		acquire: `if redis.call("EXISTS", K) == 1 then return 0 end local n = redis.call("INCR", K .. ":fence")
redis.call("SET", K .. ":of:" .. token, n, "PX", ttl) take(n) return 1`,
		release: `local n = redis.call("GET", K .. ":of:" .. token) return n and redis.call("GET", K) == n and redis.call("DEL", K) or 0`,
		extend: `local n = redis.call("GET", K .. ":of:" .. token) if not n or redis.call("GET", K) ~= n then return 0 end
redis.call("PEXPIRE", K .. ":of:" .. token, ttl) return redis.call("PEXPIRE", K, ttl)`,
	},
	{
		name:    "absolute expiry",
		acquire: `return redis.call("SET", K, token, "NX", "PXAT", now + ttl) and 1 or 0`,
		release: `return mine() and redis.call("UNLINK", K) or 0`,
	},
	{
		name:    "jittered expiry",
		acquire: `return take(token, ttl + t[2] % math.floor(ttl / 10)) and 1 or 0`,
	},
	{
		name: "waiters repair the expiry",
		acquire: `if redis.call("SETNX", K, token) == 1 then return redis.call("PEXPIRE", K, ttl) end
if redis.call("PTTL", K) == -1 then redis.call("PEXPIRE", K, ttl) end return 0`,
	},
	{
		name:    "token in a list",
		acquire: `if redis.call("LLEN", K) > 0 then return 0 end redis.call("RPUSH", K, token) return redis.call("PEXPIRE", K, ttl)`,
		release: `return redis.call("LREM", K, 1, token)`,
		extend:  `return redis.call("LINDEX", K, 0) == token and redis.call("PEXPIRE", K, ttl) or 0`,
	},
	{
		name:    "idempotent acquire",
		acquire: `if mine() then return redis.call("PEXPIRE", K, ttl) end return take() and 1 or 0`,
	},
	{
		name: "count of holds in a hash",
		acquire: `if redis.call("EXISTS", K) == 1 and redis.call("HEXISTS", K, token) == 0 then return 0 end
redis.call("HSET", K, token, 1) return redis.call("PEXPIRE", K, ttl)`,
		release: `return redis.call("HDEL", K, token)`,
		extend:  `return redis.call("HEXISTS", K, token) == 1 and redis.call("PEXPIRE", K, ttl) or 0`,
	},
	{
		name:    "heartbeat in a field",
		acquire: `if redis.call("EXISTS", K) == 1 then return 0 end redis.call("HSET", K, "owner", token, "beat", "at " .. now) return redis.call("PEXPIRE", K, ttl)`,
		release: `return redis.call("HGET", K, "owner") == token and redis.call("DEL", K) or 0`,
		extend:  `if redis.call("HGET", K, "owner") ~= token then return 0 end redis.call("HSET", K, "beat", "at " .. now) return redis.call("PEXPIRE", K, ttl)`,
	},
	{
		name:    "JSON with a timestamp",
		acquire: `return take(cjson.encode({owner = token, at = now})) and 1 or 0`,
		release: `return cjson.decode(redis.call("GET", K) or "{}").owner == token and redis.call("DEL", K) or 0`,
		extend:  `if cjson.decode(redis.call("GET", K) or "{}").owner ~= token then return 0 end redis.call("SET", K, cjson.encode({owner = token, at = now}), "PX", ttl) return 1`,
	},
	{
		name:    "release by expiring",
		release: `return mine() and redis.call("PEXPIRE", K, 1) or 0`,
	},
	{
		name:    "index of leases",
		acquire: `if not take() then return 0 end redis.call("ZADD", K .. ":index", now + ttl, token) return 1`,
		release: `if not mine() then return 0 end redis.call("ZREM", K .. ":index", token) return redis.call("DEL", K)`,
	},
	{
		name: "version in a hash that stays",
		acquire: `if tonumber(redis.call("HGET", K, "until") or 0) >= now then return 0 end
redis.call("HINCRBY", K, "version", 1) redis.call("HSET", K, "owner", token, "until", now + ttl) return 1`,
		release: `if redis.call("HGET", K, "owner") ~= token then return 0 end redis.call("HSET", K, "until", 0) return 1`,
		extend: `if redis.call("HGET", K, "owner") ~= token or tonumber(redis.call("HGET", K, "until")) < now then return 0 end
redis.call("HSET", K, "until", now + ttl) return 1`,
	},
	{
		name: "metadata in a second request",
		acquire: `return take() and 1 or 0

redis.call("SET", K .. ":info", "held by " .. token, "PX", ttl) return 1`,
		release: `return mine() and redis.call("DEL", K) or 0

redis.call("DEL", K .. ":info") return 1`,
	},
	{
		name: "look before and after",
		acquire: `return 1 - redis.call("EXISTS", K)

return take() and 1 or 0

return mine() and 1 or 0`,
		release: `return mine() and 1 or 0

return mine() and redis.call("DEL", K) or 0`,
	},
	{
		name: "short lease first",
		acquire: `return take(token, math.floor(ttl / 2)) and 1 or 0

return mine() and redis.call("PEXPIRE", K, ttl) or 0`,
	},
	{
		name: "announcement before the attempt",
		acquire: `redis.call("SET", K .. ":next", token, "PX", ttl) return 1

return take() and 1 or 0`,
	},
	{
		name: "guard around the attempt",
		acquire: `return redis.call("SET", K .. ":guard", token, "NX", "PX", math.floor(ttl / 100)) and 1 or 0

local ok = take() if redis.call("GET", K .. ":guard") == token then redis.call("DEL", K .. ":guard") end return ok and 1 or 0`,
	},
	{
		name:    "heartbeat in a second key",
		acquire: `if not take() then return 0 end redis.call("SET", K .. ":beat", "at " .. now, "PX", ttl) return 1`,
		extend:  `if not mine() then return 0 end redis.call("SET", K .. ":beat", "at " .. now, "PX", ttl) return redis.call("PEXPIRE", K, ttl)`,
	},
	{
		name:   "renewal by deleting and setting",
		extend: `if not mine() then return 0 end redis.call("DEL", K) return take() and 1 or 0`,
	},
	{
		name: "signal after the release",
		release: `return mine() and redis.call("DEL", K) or 0

redis.call("SET", K .. ":released", token, "PX", 1000) redis.call("PUBLISH", K, "free") return 1`,
	},
}
