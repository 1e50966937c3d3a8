package sale;

import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.springframework.context.annotation.Profile;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Fixed: the transaction of the other bean begins and commits while the lock is held. */
@RestController
@Profile("lock-around-transaction")
class LockAroundTransaction {
    private final Shop shop;
    private final RedissonClient redisson;

    LockAroundTransaction(Shop shop, RedissonClient redisson) {
        this.shop = shop;
        this.redisson = redisson;
    }

    @PostMapping("/coupons/{id}")
    public String buy(@PathVariable long id) {
        RLock lock = redisson.getLock("lock:coupon:" + id);
        lock.lock();
        try {
            return shop.buy(id);
        } finally {
            lock.unlock();
        }
    }
}
