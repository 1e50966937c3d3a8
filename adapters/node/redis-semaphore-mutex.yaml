about: redis-semaphore's Mutex over ioredis, which refreshes itself and tells of a loss
command: node redis_semaphore.js
abilities: [renews, lost]
silent_release: true
warm_up: true
