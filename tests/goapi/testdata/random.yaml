name: random
about: A few short runs.
length: 4ttl
random: {nemesis: [pause], time-limit: 1m}
