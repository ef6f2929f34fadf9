"""One record there and back over TLS. The secret is a password, a token, or a PEM file with key and certificate."""
import sys
from types import SimpleNamespace

from kafka import KafkaConsumer, KafkaProducer

server, authority, mechanism, user, secret, topic = sys.argv[1:]
settings = dict(bootstrap_servers=server, ssl_cafile=authority, api_version_auto_timeout_ms=30000)
if mechanism == "CERTIFICATE":
    settings.update(security_protocol="SSL", ssl_certfile=secret, ssl_keyfile=secret)
else:
    settings.update(security_protocol="SASL_SSL", sasl_mechanism=mechanism, sasl_plain_username=user,
                    sasl_plain_password=secret, sasl_oauth_token_provider=SimpleNamespace(token=lambda: secret))

producer = KafkaProducer(**settings)
producer.send(topic, b"there and back").get(60)
producer.close()

consumer = KafkaConsumer(topic, auto_offset_reset="earliest", consumer_timeout_ms=60000, **settings)
print(next(consumer).value.decode())
consumer.close()
