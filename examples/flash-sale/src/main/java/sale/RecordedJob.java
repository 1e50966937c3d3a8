package sale;

import java.time.LocalDateTime;
import java.time.temporal.ChronoUnit;
import org.springframework.context.annotation.Profile;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;
import org.springframework.transaction.support.TransactionTemplate;

/** Fixed: a row records the job in the same transaction as its work, and only one replica can insert that row. */
@Component
@Profile("recorded-job")
class RecordedJob {
    private final Coupons coupons;
    private final TransactionTemplate transaction;

    RecordedJob(Coupons coupons, TransactionTemplate transaction) {
        this.coupons = coupons;
        this.transaction = transaction;
    }

    @Scheduled(cron = "0 * * * * *")
    public void restock() {
        LocalDateTime due = LocalDateTime.now().truncatedTo(ChronoUnit.MINUTES);
        transaction.executeWithoutResult(status -> {
            if (coupons.recordRestock(due) > 0) {
                coupons.orderDelivery(due);
            }
        });
    }
}
