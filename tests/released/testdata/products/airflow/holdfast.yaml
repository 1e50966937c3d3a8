# Two schedulers share a run of a Dag, whose task charges a card. The Dag is parsed only once, because the polls of
# the processor would take a fifth of the time.
name: airflow
test:
  programs:
    web: {command: airflow api-server, replicas: 1}
    scheduler: {command: AIRFLOW__LOGGING__BASE_LOG_FOLDER=$TMPDIR exec airflow scheduler, replicas: 2}
    dag-processor: {command: airflow dag-processor --num-runs 1, replicas: 1}
  environment: {AIRFLOW_HOME: .}
  migrate: airflow db migrate && airflow dags reserialize
  outbound: true
  request: >-
    curl -s -o /dev/null -w '%{http_code}\n' --json '{"dag_run_id": "order-7", "logical_date": null}'
    localhost:8080/api/v2/dags/billing/dagRuns
  once: POST pay.example.com/charges
