about: Spring Integration's RedisLockRegistry over Lettuce with a scheduler that renews its locks
command: java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dio.lettuce.core.jfr=false -cp target/classes:target/dependency/* SpringRegistry renewal
abilities: [renews]
reentrant: true
warm_up: true
