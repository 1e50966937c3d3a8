# Redisson's RLock with a lease time, behind an adapter.
about: Redisson's RLock on one server, taken with a lease time, so that no watchdog renews it
command: java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp target/classes:target/dependency/* RedissonLock
reentrant: true
warm_up: true
