--- refresh_mutex string : token ms
local name, owner, ms = KEYS[1], ARGV[1], ARGV[2]
local value = redis.call('get', name)
if value ~= owner then return 0 end
redis.call('pexpire', name, ms)
return 1

--- acquire zset : small token ms now
local limit, ms, now = tonumber(ARGV[1]), tonumber(ARGV[3]), tonumber(ARGV[4])
redis.call('zremrangebyscore', KEYS[1], '-inf', now - ms)
if redis.call('zcard', KEYS[1]) >= limit then return 0 end
redis.call('zadd', KEYS[1], now, ARGV[2])
redis.call('pexpire', KEYS[1], ms)
return 1

--- refresh zset : small token ms now
local ms, now = tonumber(ARGV[3]), tonumber(ARGV[4])
redis.call('zremrangebyscore', KEYS[1], '-inf', now - ms)
if not redis.call('zscore', KEYS[1], ARGV[2]) then return 0 end
redis.call('zadd', KEYS[1], now, ARGV[2])
redis.call('pexpire', KEYS[1], ms)
return 1

--- acquire_many zset : small small token ms now
local limit, permits, ms, now = tonumber(ARGV[1]), tonumber(ARGV[2]), tonumber(ARGV[4]), tonumber(ARGV[5])
local members = {}
redis.call('zremrangebyscore', KEYS[1], '-inf', now - ms)
if redis.call('zcard', KEYS[1]) + permits > limit then return 0 end
for i = 0, permits - 1 do
  table.insert(members, now)
  table.insert(members, ARGV[3] .. '_' .. i)
end
redis.call('zadd', KEYS[1], unpack(members))
redis.call('pexpire', KEYS[1], ms)
return 1

--- release_many zset : small token
local members = {}
for i = 0, tonumber(ARGV[1]) - 1 do members[#members + 1] = ARGV[2] .. '_' .. i end
return redis.call('zrem', KEYS[1], unpack(members))
