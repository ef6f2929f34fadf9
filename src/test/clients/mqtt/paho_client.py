"""Runs Paho in each version: a persistent session gets the messages that it missed. Usage: paho_client.py PORT."""
import queue
import sys

import paho.mqtt.client as mqtt
from paho.mqtt.packettypes import PacketTypes
from paho.mqtt.properties import Properties

PORT = int(sys.argv[1])
TIMEOUT = 90


def connect(version, client_id, events):
    options = {}
    if version == mqtt.MQTTv5:
        client = mqtt.Client(client_id, protocol=version)
        options = {'clean_start': False, 'properties': Properties(PacketTypes.CONNECT)}
        options['properties'].SessionExpiryInterval = 600
    else:
        client = mqtt.Client(client_id, clean_session=False, protocol=version)
    client.on_subscribe = lambda *_: events.put('subscribed')
    client.on_message = lambda _client, _data, message: events.put((message.payload, message.qos))
    client.connect('127.0.0.1', PORT, **options)
    client.loop_start()
    return client


def leave(client):
    client.disconnect()
    client.loop_stop()


for version in (mqtt.MQTTv31, mqtt.MQTTv311, mqtt.MQTTv5):
    events = queue.Queue()
    topic = f'paho/{version}'
    subscriber = connect(version, f'paho-in-{version}', events)
    subscriber.subscribe(topic, 2)
    assert events.get(timeout=TIMEOUT) == 'subscribed'
    leave(subscriber)

    publisher = connect(version, f'paho-out-{version}', queue.Queue())
    for qos in (1, 2):
        publisher.publish(topic, b'\x00\xff', qos).wait_for_publish()
    leave(publisher)

    subscriber = connect(version, f'paho-in-{version}', events)
    assert [events.get(timeout=TIMEOUT) for _ in range(2)] == [(b'\x00\xff', 1), (b'\x00\xff', 2)]
    leave(subscriber)
    print(f'level {version} works')
