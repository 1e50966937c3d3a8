package sale;

import java.util.concurrent.TimeUnit;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.springframework.context.annotation.Profile;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Broken: a leaseTime turns off the watchdog, so the lock expires during the work. */
@RestController
@Profile("lease-time")
class LeaseTime {
    private final Shop shop;
    private final RedissonClient redisson;

    LeaseTime(Shop shop, RedissonClient redisson) {
        this.shop = shop;
        this.redisson = redisson;
    }

    @PostMapping("/coupons/{id}")
    public String buy(@PathVariable long id) throws InterruptedException {
        RLock lock = redisson.getLock("lock:coupon:" + id);
        lock.lock(2, TimeUnit.SECONDS);
        try {
            return shop.buyAfterFraudCheck(id);
        } finally {
            lock.unlock();
        }
    }
}
