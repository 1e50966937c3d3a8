package coupon_dispatch;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

public class Broken {
  public static void main(String[] args) throws InterruptedException {
    Config config = new Config();
    config.useSingleServer().setAddress(System.getenv("REDIS_URL"));
    RedissonClient redisson = Redisson.create(config);
    ExecutorService pool = Executors.newFixedThreadPool(2);
    try {
      for (String coupon : new String[] {"SPRING", "SPRING"}) { // a double click
        RLock lock = redisson.getLock("lock:coupon:" + coupon);
        if (!lock.tryLock(10, 30, TimeUnit.SECONDS)) {
          continue;
        }
        long owner = Thread.currentThread().threadId();
        pool.submit(() -> {
          try {
            if (!redisson.getSet("redeemed").contains(coupon)) {
              Thread.sleep(1000); // apply the discount
              redisson.getSet("redeemed").add(coupon);
              System.out.println("coupon " + coupon + " redeemed");
            }
            return null;
          } finally {
            lock.unlockAsync(owner).get();
          }
        });
      }
    } finally {
      pool.shutdown();
      pool.awaitTermination(5, TimeUnit.MINUTES);
      redisson.shutdown();
    }
  }
}
