about: an advisory lock of psycopg, whose holder never checks its connection
command: python3 advisory.py
env: {PYTHONPATH: "../../../app/testdata/programs/lib:../../../../packages/python/src"}
store: postgres
