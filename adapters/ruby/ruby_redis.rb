# A holdfast adapter for a lock built on the redis gem: it reads calls and writes answers.
# https://github.com/holdfast-io/holdfast/blob/main/docs/lock-reference.md describes the protocol.
require 'redis'
require 'securerandom'

# The gem has no lock. This is the usual recipe: SET NX PX with a unique token, and scripts
# that check the token first.
class Lock
  IF_MINE = "if redis.call('get', KEYS[1]) ~= ARGV[1] then return 0 end return redis.call".freeze
  POLL = 0.1

  def initialize(redis, name)
    @redis = redis
    @name = name
    @token = SecureRandom.hex
  end

  def acquire(ttl_ms, timeout)
    deadline = Process.clock_gettime(Process::CLOCK_MONOTONIC) + timeout
    until @redis.set(@name, @token, nx: true, px: ttl_ms)
      return false if Process.clock_gettime(Process::CLOCK_MONOTONIC) + POLL > deadline

      sleep POLL
    end
    true
  end

  def renew(ttl_ms)
    @redis.eval("#{IF_MINE}('pexpire', KEYS[1], ARGV[2])", [@name], [@token, ttl_ms]) == 1
  end

  def release
    @redis.eval("#{IF_MINE}('del', KEYS[1])", [@name], [@token]) == 1
  end
end

def answer(verb, args)
  case verb
  when 'hello'
    'ok protocol=1'
  when 'open'
    @name, @ttl_ms, @leases = args[0], Integer(args[1]), []
    @redis = Redis.new(url: "redis://#{args[2]}")
    'ok'
  when 'acquire'
    lock = Lock.new(@redis, @name)
    lock.acquire(@ttl_ms, Integer(args[0]) / 1000.0) ? "ok lease=#{@leases.push(lock).size - 1}" : 'no'
  when 'extend'
    @leases[Integer(args[0])].renew(Integer(args[1])) ? 'ok' : 'no'
  when 'release'
    @leases[Integer(args[0])].release ? 'ok' : 'no'
  when 'close'
    @redis.close
    'ok'
  else
    'unsupported'
  end
rescue Redis::BaseError => e # the request may have been executed
  "unknown #{e.class}: #{e.message.split.join(' ')}"
end

$stdout.sync = true
$stdin.each_line do |line|
  number, verb, *args = line.split
  puts "#{number} #{answer(verb, args)}"
end
