# Customers grab a coupon under a Redisson lock.
name: coupon_lock
test:
  # It needs Java 8.
  command: [sh, -c, "exec java -jar target/*.jar --spring.redis.mode=single"]
  workers: 2
  environment: {PORT: "8082"}
  mysql: true
  migrate: mysql coupon < src/main/resources/mybatis/coupon.sql
  request: curl -s "localhost:$PORT/grabCouponRecordDistributedLock?userName=ann&secretKey=HEQIZHENG"
  serial: true
