import os

import requests
from report import LARGE, show

session = requests.Session()


def call(name: str, method: str, path: str, **options: object) -> None:
    reply = session.request(method, os.environ["WEB"] + path, timeout=60, **options)
    show(name, (reply.status_code, reply.content))


for path in ["/large", "/chunks", "/close", "/status/204", "/status/304", "/status/500"]:
    call("get " + path.replace("/status/", "s"), "GET", path)
call("head", "HEAD", "/large")
call("upload", "POST", "/echo", data=LARGE)
call("small chunks", "POST", "/echo", data=(b"%d," % n for n in range(3000)))
call("expect", "POST", "/echo", data="abc", headers={"Expect": "100-continue"})
