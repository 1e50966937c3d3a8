<?php
// A holdfast adapter for a lock built on the phpredis extension: it reads calls and writes answers.
// https://github.com/holdfast-io/holdfast/blob/main/docs/lock-reference.md describes the protocol.
declare(strict_types=1);

// The extension has no lock. This is the usual recipe: SET NX PX with a unique token, and scripts
// that check the token first. Replace the three public methods with calls to your own lock.
final class Lock
{
    private const IF_MINE = "if redis.call('get', KEYS[1]) ~= ARGV[1] then return 0 end return redis.call";
    private const POLL_MS = 100;

    private ?Redis $redis = null;

    public function __construct(private string $name, private int $ttlMs, private string $node)
    {
    }

    /** Returns a lease, which can be any value, or null or false if another client holds the lock. */
    public function acquire(int $timeoutMs): ?string
    {
        $token = bin2hex(random_bytes(16));
        $deadline = hrtime(true) + ($timeoutMs - self::POLL_MS) * 1_000_000;
        while (!$this->command('SET', $this->name, $token, 'NX', 'PX', $this->ttlMs)) {
            if (hrtime(true) > $deadline) {
                return null;
            }
            usleep(self::POLL_MS * 1000);
        }
        return $token;
    }

    public function extend(string $token, int $ttlMs): bool
    {
        return $this->command('EVAL', self::IF_MINE . "('pexpire', KEYS[1], ARGV[2])", 1, $this->name, $token, $ttlMs) === 1;
    }

    public function release(string $token): bool
    {
        return $this->command('EVAL', self::IF_MINE . "('del', KEYS[1])", 1, $this->name, $token) === 1;
    }

    /** Connects on first use and after an error, because the node may be down at first. */
    private function command(string|int ...$words): mixed
    {
        $redis = $this->redis;
        $this->redis = null;
        if ($redis === null) {
            [$host, $port] = explode(':', $this->node);
            $redis = new Redis();
            $redis->connect($host, (int) $port, 1.0);
            $redis->setOption(Redis::OPT_READ_TIMEOUT, 1.0);
        }
        $reply = $redis->rawCommand(...$words);
        if (($error = $redis->getLastError()) !== null) { // some error replies only return false
            throw new RedisException($error);
        }
        $this->redis = $redis;
        return $reply;
    }
}

/** Acquires the lock. With a method hold, the lease is a fiber that is suspended inside the callback. */
function take(Lock $lock, int $timeoutMs): mixed
{
    if (!method_exists($lock, 'hold')) {
        $lease = $lock->acquire($timeoutMs);
        return $lease === false ? null : $lease;
    }
    $fiber = new Fiber(fn () => $lock->hold($timeoutMs, fn () => Fiber::suspend()));
    $fiber->start();
    return $fiber->isSuspended() ? $fiber : null;
}

/** Releases a lease, and reports whether it was still held. A release that returns nothing succeeds. */
function give(Lock $lock, mixed $lease): bool
{
    if (!method_exists($lock, 'hold')) {
        return (bool) ($lock->release($lease) ?? true);
    }
    $held = $lease->isSuspended();
    if ($held) {
        $lease->resume();
    }
    return $held;
}

stream_set_timeout(STDIN, -1); // calls may be further apart than default_socket_timeout
$lock = null;
$leases = [];
while (($line = fgets(STDIN)) !== false) {
    $args = explode(' ', trim($line));
    [$number, $verb] = array_splice($args, 0, 2);
    try {
        if ($verb === 'open' || $verb === 'close') {
            $lock = $verb === 'open' ? new Lock($args[0], (int) $args[1], $args[2]) : null;
            $leases = [];
        }
        $answer = match ($verb) {
            'hello' => 'ok protocol=1',
            'open', 'close' => 'ok',
            'acquire' => ($lease = take($lock, (int) $args[0])) === null ? 'no' : 'ok lease=' . (array_push($leases, $lease) - 1),
            'extend' => $lock->extend($leases[$args[0]], (int) $args[1]) ? 'ok' : 'no',
            'release' => give($lock, $leases[$args[0]]) ? 'ok' : 'no',
            default => 'unsupported',
        };
    } catch (Exception $e) { // the request may have been executed; an Error is a bug here, and ends the program
        $answer = 'unknown ' . $e::class . ': ' . preg_replace('/\s+/', ' ', $e->getMessage());
    }
    echo "$number $answer\n";
}
