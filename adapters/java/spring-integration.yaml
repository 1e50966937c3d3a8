about: Spring Integration's RedisLockRegistry over Lettuce with its defaults
command: java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dio.lettuce.core.jfr=false -cp target/classes:target/dependency/* SpringRegistry default
abilities: [extend]
reentrant: true
warm_up: true
