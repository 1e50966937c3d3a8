"""A Dag with one task that must not run twice."""

from urllib.request import urlopen

from airflow.sdk import DAG, task

with DAG("billing"):

    @task
    def charge() -> None:
        urlopen("https://pay.example.com/charges", data=b"order=7").close()

    charge()
