package sale;

import org.springframework.context.annotation.Profile;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Broken: each replica has a monitor of its own. */
@RestController
@Profile("synchronized")
class Synchronized {
    private final Shop shop;

    Synchronized(Shop shop) {
        this.shop = shop;
    }

    @PostMapping("/coupons/{id}")
    public synchronized String buy(@PathVariable long id) {
        return shop.buy(id);
    }
}
