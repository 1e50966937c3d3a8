package sale;

import java.time.LocalDateTime;
import java.time.temporal.ChronoUnit;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.springframework.context.annotation.Profile;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** Broken: a replica that is late finds the lock free again, and repeats the job. */
@Component
@Profile("locked-job")
class LockedJob {
    private final Coupons coupons;
    private final RedissonClient redisson;

    LockedJob(Coupons coupons, RedissonClient redisson) {
        this.coupons = coupons;
        this.redisson = redisson;
    }

    @Scheduled(cron = "0 * * * * *")
    public void restock() {
        LocalDateTime due = LocalDateTime.now().truncatedTo(ChronoUnit.MINUTES);
        RLock lock = redisson.getLock("lock:restock");
        if (!lock.tryLock()) {
            return;
        }
        try {
            coupons.orderDelivery(due);
        } finally {
            lock.unlock();
        }
    }
}
