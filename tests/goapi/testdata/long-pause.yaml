ttl: 10s
work: 5s
pause: 8s
