--- obtain string : token ms
-- the lock registry of Spring Integration
local owner = redis.call('GET', KEYS[1])
if owner == ARGV[1] then
  redis.call('PEXPIRE', KEYS[1], ARGV[2])
  return true
end
if not owner then
  redis.call('SET', KEYS[1], ARGV[1], 'PX', ARGV[2])
  return true
end
return false

--- unlink string channel : token word
if redis.call('GET', KEYS[1]) == ARGV[1] then
  if redis.call('UNLINK', KEYS[1]) == 1 then redis.call('PUBLISH', KEYS[2], KEYS[1]) end
  return true
end
return false

--- renew string : token ms
-- Spring Integration and ShedLock
if redis.call('GET', KEYS[1]) == ARGV[1] then
  return redis.call('PEXPIRE', KEYS[1], ARGV[2])
end
return false
