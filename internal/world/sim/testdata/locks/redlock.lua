--- unlock string : token
-- redlock-py, and the page that describes the algorithm
if redis.call("get", KEYS[1]) ~= ARGV[1] then return 0 else return redis.call("del", KEYS[1]) end

--- acquire string string : token ms
-- node-redlock locks several names at once
for _, name in ipairs(KEYS) do
  if redis.call('exists', name) == 1 then return 0 end
end
for _, name in ipairs(KEYS) do
  redis.call('set', name, ARGV[1], 'PX', ARGV[2])
end
return #KEYS

--- release string string : token
local count = 0
for i = 1, #KEYS do
  if redis.call('get', KEYS[i]) == ARGV[1] then
    redis.pcall('del', KEYS[i])
    count = count + 1
  end
end
return count

--- extend string string : token ms
for _, name in ipairs(KEYS) do
  if redis.call('get', name) ~= ARGV[1] then return 0 end
end
for _, name in ipairs(KEYS) do
  redis.call('set', name, ARGV[1], 'PX', ARGV[2])
end
return #KEYS

--- lock string : token ms word
-- redlock-rb can take a lock again that it has
local free = redis.call('exists', KEYS[1]) == 0 and ARGV[3] == 'yes'
if free or redis.call('get', KEYS[1]) == ARGV[1] then
  return redis.call('set', KEYS[1], ARGV[1], 'PX', ARGV[2])
end

--- remaining string
return {redis.call('get', KEYS[1]), redis.call('pttl', KEYS[1])}
