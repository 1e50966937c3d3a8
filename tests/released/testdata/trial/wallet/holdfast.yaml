test:
  procfile: Procfile
  prepare: >-
    curl -fsS -X POST -o "$HOLDFAST_DIR/login" localhost:$PORT/login/ann &&
    cut -d'"' -f4 "$HOLDFAST_DIR/login" > "$HOLDFAST_DIR/token"
  request: >-
    curl -s -X POST -H "Token: $(cat "$HOLDFAST_DIR/token")" localhost:$PORT/purchases
  serial: true
