"""The Celery recipe of docs/guides/security.md: starts a worker and calls it. Environment: BROKER (its URL) and AUTHORITY (ca.pem)."""
import os
import ssl
import subprocess
import sys

from celery import Celery

WAIT_SECONDS = 90

app = Celery("secured_tasks", broker=os.environ["BROKER"], backend="rpc://")
app.conf.broker_use_ssl = {"ca_certs": os.environ["AUTHORITY"], "cert_reqs": ssl.CERT_REQUIRED}
app.conf.broker_connection_timeout = WAIT_SECONDS


@app.task(name="add")
def add(left, right):
    return left + right


if __name__ == "__main__":
    worker = subprocess.Popen([sys.executable, "-B", "-m", "celery", "-A", "secured_tasks", "worker", "--concurrency=1", "--task-events"])
    try:
        assert (add.s(1, 2) | add.s(4)).delay().get(WAIT_SECONDS) == 7
        assert add.apply_async((2, 3), countdown=1).get(WAIT_SECONDS) == 5
        assert len(app.control.ping(timeout=WAIT_SECONDS, limit=1)) == 1
    finally:
        worker.terminate()
        assert worker.wait() == 0
