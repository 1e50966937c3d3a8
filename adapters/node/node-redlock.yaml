# node-redlock over ioredis, behind an adapter.
about: node-redlock over ioredis, a client for each of the independent nodes, as its README shows it
command: node node_redlock.js
abilities: [extend, until]
quorum: true
drift: 0.01
warm_up: true
