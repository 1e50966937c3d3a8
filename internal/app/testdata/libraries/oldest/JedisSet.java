import redis.clients.jedis.Jedis;

/** SET with NX and PX, whose signature changed in Jedis 3. */
final class JedisSet {
    private JedisSet() {}

    static String ifAbsent(Jedis jedis, String key, String value, long millis) {
        return jedis.set(key, value, "NX", "PX", millis);
    }
}
