about: python-redis-lock with expire and auto_renewal, on a client of redis-py with its defaults
command: python3 python_redis_lock.py
env: {PYTHONPATH: lib}
abilities: [renews]
warm_up: true
