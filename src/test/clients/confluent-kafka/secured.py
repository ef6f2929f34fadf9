"""One record there and back over TLS. The secret is a password, a token, or a PEM file with key and certificate."""
import sys
import time

from confluent_kafka import Consumer, Producer

server, authority, mechanism, user, secret, topic = sys.argv[1:]
settings = {"bootstrap.servers": server, "ssl.ca.location": authority, "security.protocol": "SASL_SSL"}
if mechanism == "CERTIFICATE":
    settings |= {"security.protocol": "SSL", "ssl.certificate.location": secret, "ssl.key.location": secret}
elif mechanism == "OAUTHBEARER":
    settings |= {"sasl.mechanism": mechanism, "oauth_cb": lambda _: (secret, time.time() + 3600)}
else:
    settings |= {"sasl.mechanism": mechanism, "sasl.username": user, "sasl.password": secret}

producer = Producer(settings)
producer.produce(topic, b"there and back")
if producer.flush(60):
    sys.exit("the record was not acknowledged")

consumer = Consumer(settings | {"group.id": topic, "auto.offset.reset": "earliest", "fetch.wait.max.ms": 20})
consumer.subscribe([topic])
print(consumer.poll(60).value().decode())
consumer.close()
