import io.lettuce.core.RedisClient;
import io.lettuce.core.api.StatefulRedisConnection;
import java.net.URI;
import redis.clients.jedis.Jedis;

/** Names its own line in each request. A request that is "certain" must be located. */
public final class Lines {
    private Lines() {}

    private static String here(String kind) {
        return kind + ":Lines.java:" + new Throwable().getStackTrace()[1].getLineNumber();
    }

    private static void together(Runnable first, Runnable second) throws InterruptedException {
        Thread[] threads = {new Thread(first), new Thread(second)};
        for (Thread thread : threads) {
            thread.start();
        }
        for (Thread thread : threads) {
            thread.join();
        }
    }

    public static void main(String[] args) throws InterruptedException {
        String url = System.getenv("REDIS_URL");
        Jedis a = new Jedis(URI.create(url));
        Jedis b = new Jedis(URI.create(url));
        a.get(here("certain"));
        b.get(here("certain"));
        together(
                () -> a.get(here("ambiguous")),
                () -> b.get(here("ambiguous")));

        RedisClient client = RedisClient.create(url);
        StatefulRedisConnection<String, String> c = client.connect();
        StatefulRedisConnection<String, String> d = client.connect();
        Thread.sleep(100);
        c.sync().get(here("certain"));
        together(
                () -> c.sync().get(here("ambiguous")),
                () -> d.sync().get(here("ambiguous")));
        Thread.sleep(100);
        c.async().get(here("ambiguous"));
        d.sync().get(here("ambiguous"));
        for (int i = 0; i < 3; i++) {
            Thread.sleep(1000);
            c.sync().get(here("certain"));
            a.get(here("certain"));
        }
        System.exit(0);
    }
}
