-- Grants the lock, or counts one more hold if it is the caller's, and counts its fence in the same step.
-- Re-entries stay in the client. So a caller that finds its own field has lost a reply or failed to release,
-- and needs a new fence: a write of its earlier hold may still be under way.
-- KEYS[1]  the lock: a hash of owner to hold count
-- KEYS[2]  the lock's fence counter, which has no TTL: it must outlive every lease
-- ARGV[1]  the caller's identifier
-- ARGV[2]  TTL in milliseconds
-- returns  the fence of this grant, 0 if somebody else holds the lock
if redis.call('EXISTS', KEYS[1]) == 0 or redis.call('HEXISTS', KEYS[1], ARGV[1]) == 1 then
  redis.call('HINCRBY', KEYS[1], ARGV[1], 1)
  redis.call('PEXPIRE', KEYS[1], ARGV[2])
  return redis.call('INCR', KEYS[2])
end
return 0
