import java.net.URI;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/** A lock that reaches its server through Spring Data Redis and Lettuce, with their defaults. */
abstract class OverLettuce<L> extends HoldfastAdapter<L> {
    private LettuceConnectionFactory connections;

    /** Connects with the first command: the server may be down now. */
    LettuceConnectionFactory connections(String node) {
        URI address = URI.create("redis://" + node);
        connections = new LettuceConnectionFactory(address.getHost(), address.getPort());
        connections.start();
        return connections;
    }

    @Override
    void close() {
        connections.destroy();
    }
}
