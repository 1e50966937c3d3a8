about: the beta of node-redlock 5 over ioredis, with acquire, extend and release
command: node node_redlock_5.js
abilities: [extend, until]
quorum: true
drift: 0.01
warm_up: true
