import java.io.IOException;
import java.lang.management.ClassLoadingMXBean;
import java.lang.management.ManagementFactory;
import java.net.Socket;
import java.net.URI;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ThreadLocalRandom;

/** Computes, connects, and counts the classes that it loads after that. */
public final class Startup {
  private Startup() {}

  private static final class Late {
    static {
      System.out.println("initialized");
    }

    static void work() {
      new ConcurrentSkipListSet<String>().add("work");
    }
  }

  private static int hot(int n) {
    return n * 31 + 1;
  }

  public static void main(String[] args) throws IOException {
    ClassLoadingMXBean classes = ManagementFactory.getClassLoadingMXBean();
    new Thread(() -> System.out.println("other thread")).start();
    int sum = 0;
    for (int i = 0; i < 100_000; i++) {
      sum = hot(sum);
    }
    System.out.println("computed " + ThreadLocalRandom.current().nextLong());
    URI redis = URI.create(System.getenv("REDIS_URL"));
    new Socket(redis.getHost(), redis.getPort()).close();
    System.out.println("connected");
    long before = classes.getTotalLoadedClassCount();
    Late.work();
    System.out.println(classes.getTotalLoadedClassCount() - before);
    System.out.println(new Object().hashCode());
  }
}
