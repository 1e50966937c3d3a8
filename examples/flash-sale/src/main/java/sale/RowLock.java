package sale;

import org.springframework.context.annotation.Profile;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Fixed: all replicas wait for the same row. */
@RestController
@Profile("row-lock")
class RowLock {
    private final Shop shop;

    RowLock(Shop shop) {
        this.shop = shop;
    }

    @PostMapping("/coupons/{id}")
    public String buy(@PathVariable long id) {
        return shop.buyWithRowLock(id);
    }
}
