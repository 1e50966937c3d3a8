# Draws a ticket under a lock.
require 'redis'
require 'securerandom'

run(lambda do |_|
  redis = Redis.new
  next [423, {}, ['busy']] unless redis.set('lock', SecureRandom.hex, nx: true, px: 5000)

  ticket = redis.incr('n')
  redis.del('lock')
  [200, {}, ["ticket #{ticket}"]]
end)
