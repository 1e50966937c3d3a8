# In queue mode, a webhook starts a workflow, and one of the workers charges a card.
name: n8n
test:
  programs:
    web: {command: N8N_USER_FOLDER=$TMPDIR exec n8n start, replicas: 1}
    worker: {command: N8N_USER_FOLDER=$TMPDIR exec n8n worker}
  environment:
    DB_TYPE: postgresdb
    EXECUTIONS_MODE: queue
    N8N_DISABLE_UI: true
    N8N_ENCRYPTION_KEY: only-for-tests
    N8N_USER_FOLDER: .
  migrate: n8n import:workflow --input workflow.json && n8n update:workflow --all --active true
  outbound: true
  request: curl -s -X POST localhost:$PORT/webhook/order
  once: POST pay.example.com/charges.*
