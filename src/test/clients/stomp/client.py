"""Uses each version of STOMP with stomp.py: python3 client.py PORT"""
import queue
import sys

import stomp

SECONDS_MAX = 90


class Inbox(stomp.ConnectionListener):
    def __init__(self):
        self.messages, self.receipts = queue.Queue(), queue.Queue()

    def on_message(self, frame):
        self.messages.put(frame)

    def on_receipt(self, frame):
        self.receipts.put(frame)

    def on_error(self, frame):
        print("ERROR", frame.body, file=sys.stderr)

    def next(self):
        return self.messages.get(timeout=SECONDS_MAX)


def check(version, connection, acknowledgement):
    inbox = Inbox()
    connection.set_listener("", inbox)
    connection.connect("guest", "guest", wait=True)
    jobs, events = f"/queue/python-{version}", f"/topic/python.{version}"

    connection.send(jobs, "größe", headers={"url": "http://example.org/a"})
    connection.subscribe(jobs, id="jobs", ack="client")
    job = inbox.next()
    assert (job.body, job.headers["url"], job.headers["redelivered"]) == ("größe", "http://example.org/a", "false"), job
    if version != "10":
        connection.nack(*acknowledgement(job))
        job = inbox.next()
        assert job.headers["redelivered"] == "true", job

    connection.subscribe("/topic/python.*", id="events")
    transaction = connection.begin()
    connection.send(events, "aborted", transaction=transaction)
    connection.abort(transaction)
    transaction = connection.begin()
    connection.send(events, "done", transaction=transaction)
    connection.ack(*acknowledgement(job), transaction=transaction)
    connection.commit(transaction)
    event = inbox.next()
    assert (event.body, event.headers["destination"]) == ("done", events), event

    connection.send(events, "question", headers={"reply-to": "/temp-queue/answers"})
    connection.send(inbox.next().headers["reply-to"], "answer")
    assert inbox.next().body == "answer"

    connection.unsubscribe(id="jobs", headers={"receipt": "gone"})
    assert inbox.receipts.get(timeout=SECONDS_MAX).headers["receipt-id"] == "gone"
    connection.disconnect()
    print("STOMP", version, "holds")


address = [("127.0.0.1", int(sys.argv[1]))]
check("10", stomp.Connection10(address), lambda frame: [frame.headers["message-id"]])
check("11", stomp.Connection11(address, heartbeats=(10000, 10000)), lambda frame: [frame.headers["message-id"], "jobs"])
check("12", stomp.Connection12(address, heartbeats=(10000, 10000)), lambda frame: [frame.headers["ack"]])
