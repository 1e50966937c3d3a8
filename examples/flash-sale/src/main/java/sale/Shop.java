package sale;

import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** The work that needs a lock. */
@Service
class Shop {
    private final Coupons coupons;

    Shop(Coupons coupons) {
        this.coupons = coupons;
    }

    @Transactional
    public String buy(long id) {
        return take(id, coupons.stock(id));
    }

    @Transactional
    public String buyWithRowLock(long id) {
        return take(id, coupons.lockStock(id));
    }

    @Transactional
    public String buyAfterFraudCheck(long id) throws InterruptedException {
        int stock = coupons.stock(id);
        Thread.sleep(3_000); // another company's service is slow
        return take(id, stock);
    }

    private String take(long id, int stock) {
        if (stock < 1) {
            return "sold out";
        }
        coupons.setStock(id, stock - 1);
        coupons.addPurchase(id);
        return "bought";
    }
}
