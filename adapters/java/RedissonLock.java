import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.time.Duration;
import java.util.List;
import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/** The lock of Redisson with a lease time, for holdfast. HoldfastAdapter says what each method owes. */
class RedissonLock extends HoldfastAdapter<RLock> {
    private RedissonClient client;
    private RLock lock;
    private Duration ttl;

    public static void main(String[] args) throws Exception {
        new RedissonLock().serve();
    }

    @Override
    void open(String name, Duration ttl, List<String> nodes) {
        Config config = new Config();
        config.setLazyInitialization(true); // the server may be down
        config.useSingleServer().setAddress("redis://" + nodes.get(0)).setConnectionMinimumIdleSize(1);
        this.client = Redisson.create(config);
        this.lock = client.getLock(name);
        this.ttl = ttl;
    }

    @Override
    RLock acquire(Duration patience) throws InterruptedException {
        return lock.tryLock(patience.toMillis(), ttl.toMillis(), MILLISECONDS) ? lock : null;
    }

    @Override
    boolean release(RLock lease) {
        lease.unlock(); // its IllegalMonitorStateException means no
        return true;
    }

    @Override
    void close() {
        client.shutdown(0, 0, MILLISECONDS);
    }
}
