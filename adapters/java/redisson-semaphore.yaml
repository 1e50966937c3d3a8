about: Redisson's RPermitExpirableSemaphore with two permits, each with a lease time
command: java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp target/classes:target/dependency/* RedissonKinds semaphore 2
abilities: [extend]
permits: 2
warm_up: true
