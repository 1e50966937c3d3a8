# One customer orders twice under a Redisson lock. The application also uses RabbitMQ, which holdfast does not supply.
name: seckill
test:
  command: [sh, -c, "exec java -jar target/*.jar"]
  workers: 2
  mysql: true
  migrate: mysql seckill_db < docker/mysql/init/01-init.sql
  prepare: >-
    curl -s --json '{"username": "ann", "password": "plain"}' localhost:$PORT/user/register |
    jq -r '"Authorization: Bearer " + .data' > "$HOLDFAST_DIR/login"
  request: curl -s -X POST -H "@$HOLDFAST_DIR/login" localhost:$PORT/seckill/do/1
  serial: true
