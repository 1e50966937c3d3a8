package shop;

import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Draws a ticket under a lock. Redisson opens its pool before Tomcat listens. */
@SpringBootApplication
@RestController
public class Tickets {
  private final RedissonClient redis = Redisson.create();

  @PostMapping("/")
  String draw() {
    RLock lock = redis.getLock("lock");
    lock.lock();
    try {
      return "ticket " + redis.getAtomicLong("n").incrementAndGet();
    } finally {
      lock.unlock();
    }
  }

  public static void main(String[] args) {
    SpringApplication.run(Tickets.class, args);
  }
}
