--- unlock string list : token ms
if redis.call('get', KEYS[1]) == ARGV[1] then
  redis.call('del', KEYS[2])
  redis.call('lpush', KEYS[2], 1)
  redis.call('pexpire', KEYS[2], ARGV[2])
  redis.call('del', KEYS[1])
  return 0
end
return 1

--- extend string list : token seconds
if redis.call('get', KEYS[1]) ~= ARGV[1] then return 1 end
if redis.call('ttl', KEYS[1]) < 0 then return 2 end
redis.call('expire', KEYS[1], ARGV[2])
return 0

--- reset string list : token ms
redis.call('del', KEYS[2])
redis.call('lpush', KEYS[2], 1)
redis.call('pexpire', KEYS[2], ARGV[2])
return redis.call('del', KEYS[1])

--- reset_all
local found = redis.call('keys', 'lock*')
for _, name in pairs(found) do
  local signal = 'signal:' .. string.sub(name, 3)
  redis.call('del', signal)
  redis.call('lpush', signal, 1)
  redis.call('expire', signal, 1)
  redis.call('del', name)
end
return #found
