test:
  programs:
    web: {command: python3 app.py web}
    dispatcher: {command: python3 app.py dispatcher}
  migrate: psql -v ON_ERROR_STOP=1 -f schema.sql
  outbound: true
  request: curl -s -X POST localhost:$PORT/appointments/7/remind
  serial: true
