--- release string : token
local owner = redis.call('get', KEYS[1])
if owner and owner == ARGV[1] then
  redis.call('del', KEYS[1])
  return 1
end
return 0

--- extend string : token ms flag
local owner = redis.call('get', KEYS[1])
if not owner or owner ~= ARGV[1] then return 0 end
local left = redis.call('pttl', KEYS[1]) or 0
if left < 0 then return 0 end
local ms = ARGV[2]
if ARGV[3] == '0' then ms = ms + left end
if tonumber(ms) > 0 then redis.call('pexpire', KEYS[1], ms) end
return 1

--- reacquire string : token ms
local owner = redis.call('get', KEYS[1])
if owner ~= ARGV[1] then return 0 end
if tonumber(ARGV[2]) > 0 then redis.call('pexpire', KEYS[1], ARGV[2]) end
return 1
