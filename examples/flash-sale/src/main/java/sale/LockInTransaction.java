package sale;

import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.springframework.context.annotation.Profile;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Broken: the transaction commits after this method has returned, and so after the release. */
@RestController
@Profile("lock-in-transaction")
class LockInTransaction {
    private final Shop shop;
    private final RedissonClient redisson;

    LockInTransaction(Shop shop, RedissonClient redisson) {
        this.shop = shop;
        this.redisson = redisson;
    }

    @PostMapping("/coupons/{id}")
    @Transactional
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
