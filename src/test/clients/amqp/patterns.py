"""The patterns of RabbitMQ's tutorials, with pika. Argument: the node's AMQP port. Prints the name of each pattern that works."""
import sys

import pika

WAIT_SECONDS = 90


def connect():
    return pika.BlockingConnection(pika.ConnectionParameters("127.0.0.1", int(sys.argv[1]), stack_timeout=WAIT_SECONDS))


def take(channel, queue, count, **options):
    """Returns the next deliveries as (method, properties, body)."""
    messages = channel.consume(queue, inactivity_timeout=WAIT_SECONDS, **options)
    return [next(messages) for _ in range(count)]


def bodies(channel, queue, count):
    taken = [body for _, _, body in take(channel, queue, count, auto_ack=True)]
    channel.cancel()
    return taken


def bound(channel, exchange, kind, *keys):
    channel.exchange_declare(exchange, kind)
    queue = channel.queue_declare("", exclusive=True).method.queue
    for key in keys:
        channel.queue_bind(queue, exchange, key)
    return queue


def work_queue(channel):
    channel.queue_declare("tasks", durable=True)
    for body in (b"first", b"second"):
        channel.basic_publish("", "tasks", body, pika.BasicProperties(delivery_mode=2))
    with connect() as dying:
        worker = dying.channel()
        worker.basic_qos(prefetch_count=1)
        assert take(worker, "tasks", 1)[0][2] == b"first"
    taken = take(channel, "tasks", 2)
    assert [(body, method.redelivered) for method, _, body in taken] == [(b"first", True), (b"second", False)], taken
    channel.basic_ack(taken[1][0].delivery_tag, multiple=True)


def publish_subscribe(channel):
    queues = [bound(channel, "logs", "fanout", "") for _ in range(2)]
    channel.basic_publish("logs", "", b"to all")
    for queue in queues:
        assert bodies(channel, queue, 1) == [b"to all"]


def routing(channel):
    queue = bound(channel, "by-severity", "direct", "warning", "error")
    for key in ("info", "warning", "debug", "error"):
        channel.basic_publish("by-severity", key, key)
    assert bodies(channel, queue, 2) == [b"warning", b"error"]


def topics(channel):
    queue = bound(channel, "by-topic", "topic", "kernel.#", "*.critical")
    for key in ("mail.info", "kernel.critical", "a.b.critical", "mail.critical", "kernel"):
        channel.basic_publish("by-topic", key, key)
    assert bodies(channel, queue, 3) == [b"kernel.critical", b"mail.critical", b"kernel"]


def rpc(channel):
    channel.queue_declare("squares")
    replies = channel.queue_declare("", exclusive=True).method.queue
    channel.basic_publish("", "squares", b"12", pika.BasicProperties(reply_to=replies, correlation_id="17"))
    with connect() as connection:
        server = connection.channel()
        method, request, body = take(server, "squares", 1)[0]
        server.basic_publish("", request.reply_to, str(int(body) ** 2), pika.BasicProperties(correlation_id=request.correlation_id))
        server.basic_ack(method.delivery_tag)
    _, reply, body = take(channel, replies, 1, auto_ack=True)[0]
    assert (reply.correlation_id, body) == ("17", b"144")


def confirms(channel):
    channel.confirm_delivery()
    channel.queue_declare("confirmed", durable=True)
    channel.basic_publish("", "confirmed", b"stored", mandatory=True)
    assert channel.queue_declare("confirmed", passive=True).method.message_count == 1
    try:
        channel.basic_publish("", "nowhere", b"returned", mandatory=True)
    except pika.exceptions.UnroutableError:
        return
    raise AssertionError("the message was not returned")


for pattern in (work_queue, publish_subscribe, routing, topics, rpc, confirms):
    with connect() as own:
        pattern(own.channel())
    print(pattern.__name__)
