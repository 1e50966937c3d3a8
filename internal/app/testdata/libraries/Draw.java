import io.lettuce.core.RedisClient;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.SetArgs;
import io.lettuce.core.api.sync.RedisCommands;
import java.net.URI;
import java.util.List;
import java.util.UUID;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.client.codec.StringCodec;
import org.redisson.config.Config;
import redis.clients.jedis.Jedis;

/**
 * Draws the next number under a lock, with the library that the first argument names. With "broken",
 * it releases the lock before it writes.
 */
public final class Draw {
    private static final String URL = System.getenv("REDIS_URL");
    private static final String TOKEN = UUID.randomUUID().toString();
    private static final String RELEASE =
            "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0";

    private Draw() {}

    private interface Store {
        void lock() throws InterruptedException;

        void unlock();

        String read();

        void write(String value);
    }

    private static final class OverJedis implements Store {
        private final Jedis jedis = new Jedis(URI.create(URL));

        public void lock() throws InterruptedException {
            while (JedisSet.ifAbsent(jedis, "lock", TOKEN, 10_000) == null) {
                Thread.sleep(100);
            }
        }

        public void unlock() {
            jedis.eval(RELEASE, 1, "lock", TOKEN);
        }

        public String read() {
            return jedis.get("next");
        }

        public void write(String value) {
            jedis.set("next", value); // the write of Jedis
        }
    }

    private static final class OverLettuce implements Store {
        private final RedisCommands<String, String> redis = RedisClient.create(URL).connect().sync();

        public void lock() throws InterruptedException {
            while (redis.set("lock", TOKEN, SetArgs.Builder.nx().px(10_000)) == null) {
                Thread.sleep(100);
            }
        }

        public void unlock() {
            redis.eval(RELEASE, ScriptOutputType.INTEGER, new String[] {"lock"}, TOKEN);
        }

        public String read() {
            return redis.get("next");
        }

        public void write(String value) {
            redis.set("next", value); // the write of Lettuce
        }
    }

    private static final class OverRedisson implements Store {
        private final RedissonClient client;

        OverRedisson() {
            Config config = new Config();
            config.useSingleServer().setAddress(URL).setConnectionMinimumIdleSize(2);
            client = Redisson.create(config);
        }

        public void lock() {
            client.getLock("lock").lock();
        }

        public void unlock() {
            client.getLock("lock").unlock();
        }

        public String read() {
            return client.<String>getBucket("next", StringCodec.INSTANCE).get();
        }

        public void write(String value) {
            client.getBucket("next", StringCodec.INSTANCE).set(value); // the write of Redisson
        }
    }

    public static void main(String[] args) throws InterruptedException {
        boolean broken = List.of(args).contains("broken");
        // The rival of a broken worker finds the lock free, so it may use the library that starts fastest.
        boolean rival = broken && !"1".equals(System.getenv("HOLDFAST_WORKER"));
        Store store = switch (rival ? "Jedis" : args[0]) {
            case "Jedis" -> new OverJedis();
            case "Lettuce" -> new OverLettuce();
            default -> new OverRedisson();
        };
        store.lock();
        String next = store.read();
        int n = next == null ? 0 : Integer.parseInt(next);
        if (broken) {
            store.unlock();
        }
        Thread.sleep(1000);
        store.write(Integer.toString(n + 1));
        System.out.println("drew " + n);
        if (!broken) {
            store.unlock();
        }
        System.exit(0);
    }
}
