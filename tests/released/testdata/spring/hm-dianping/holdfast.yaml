# One customer orders a voucher twice. A thread takes the orders from a stream, and stores each under a Redisson lock.
name: hm-dianping
test:
  # Its JWT library needs javax.xml.bind:jaxb-api:2.3.1 on Java 17.
  command: [sh, -c, "exec java -Xbootclasspath/a:jaxb-api.jar -jar target/*.jar"]
  workers: 2
  environment: {PORT: "8081"}
  server: redis-server # for PFADD
  mysql: true
  mysql-setting: [sql_mode=NO_ENGINE_SUBSTITUTION]
  # The dump lacks a column that the code uses.
  migrate: >-
    mysql hmdp < src/main/resources/db/hmdp.sql &&
    mysql hmdp -e 'INSERT INTO tb_seckill_voucher (voucher_id, stock) VALUES (1, 5)' &&
    mysql hmdp -e 'ALTER TABLE tb_user ADD is_shop int DEFAULT 0'
  setup: >-
    redis-cli -u "$REDIS_URL" mset seckill:stock:1 5 login:code:13686869696 123456 &&
    redis-cli -u "$REDIS_URL" xgroup create stream.orders g1 0 mkstream
  prepare: >-
    curl -s --json '{"phone": "13686869696", "code": "123456"}' localhost:$PORT/user/login |
    jq -r '"authorization: " + .data' > "$HOLDFAST_DIR/login"
  request: curl -s -X POST -H "@$HOLDFAST_DIR/login" localhost:$PORT/voucher-order/seckill/1
  check: test "$(mysql -Ne 'SELECT count(*) FROM tb_voucher_order')" -le 1
