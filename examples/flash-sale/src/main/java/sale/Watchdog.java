package sale;

import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.springframework.context.annotation.Profile;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Fixed: without a leaseTime, Redisson renews the lock until it is released. */
@RestController
@Profile("watchdog")
class Watchdog {
    private final Shop shop;
    private final RedissonClient redisson;

    Watchdog(Shop shop, RedissonClient redisson) {
        this.shop = shop;
        this.redisson = redisson;
    }

    @PostMapping("/coupons/{id}")
    public String buy(@PathVariable long id) throws InterruptedException {
        RLock lock = redisson.getLock("lock:coupon:" + id);
        lock.lock();
        try {
            return shop.buyAfterFraudCheck(id);
        } finally {
            lock.unlock();
        }
    }
}
