package sale;

import java.time.LocalDateTime;
import org.apache.ibatis.annotations.Insert;
import org.apache.ibatis.annotations.Mapper;
import org.apache.ibatis.annotations.Select;
import org.apache.ibatis.annotations.Update;

@Mapper
interface Coupons {
    @Select("SELECT stock FROM coupon WHERE id = #{id}")
    int stock(long id);

    @Select("SELECT stock FROM coupon WHERE id = #{id} FOR UPDATE")
    int lockStock(long id);

    @Update("UPDATE coupon SET stock = #{stock} WHERE id = #{id}")
    void setStock(long id, int stock);

    @Insert("INSERT INTO purchase (coupon_id) VALUES (#{id})")
    void addPurchase(long id);

    @Insert("INSERT INTO delivery (due) VALUES (#{due})")
    void orderDelivery(LocalDateTime due);

    /** Returns 0 if that restock is already recorded. */
    @Insert("INSERT IGNORE INTO restock VALUES (#{due})")
    int recordRestock(LocalDateTime due);
}
