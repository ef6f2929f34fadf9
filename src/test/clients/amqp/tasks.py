"""A Celery application that starts a worker of its own and calls it. Argument: the node's AMQP port."""
import os
import subprocess
import sys
import time

from celery import Celery

WAIT_SECONDS = 90

if __name__ == "__main__":
    os.environ["AMQP_PORT"] = sys.argv[1]

app = Celery("tasks", broker=f"amqp://guest:guest@127.0.0.1:{os.environ['AMQP_PORT']}//", backend="rpc://")
app.conf.update(task_acks_late=True, worker_prefetch_multiplier=1, broker_connection_timeout=WAIT_SECONDS)


@app.task(name="add")
def add(left, right):
    return left + right


@app.task(name="now")
def now():
    return time.time()


def call():
    assert add.delay(2, 3).get(WAIT_SECONDS) == 5
    assert (add.s(1, 2) | add.s(4)).delay().get(WAIT_SECONDS) == 7

    # The worker holds scheduled tasks unacknowledged. With its prefetch of 1, later tasks pass only if it can raise that.
    for _ in range(3):
        now.apply_async(countdown=3600)
    sent = time.time()
    assert now.apply_async(countdown=1).get(WAIT_SECONDS) >= sent + 1

    scheduled = app.control.inspect(timeout=WAIT_SECONDS, limit=1).scheduled()
    assert [len(tasks) for tasks in scheduled.values()] == [3], scheduled


if __name__ == "__main__":
    worker = subprocess.Popen([sys.executable, "-B", "-m", "celery", "-A", "tasks", "worker", "--concurrency=1", "--task-events"])
    try:
        call()
    finally:
        worker.terminate()
        worker.wait()
