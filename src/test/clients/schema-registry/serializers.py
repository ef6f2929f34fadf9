"""The serializers and the registry client of confluent-kafka against a node. Arguments: the node's URL, its Kafka address."""
import json
import sys

from confluent_kafka import Consumer, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic
from confluent_kafka.schema_registry import (
    Schema, SchemaReference, SchemaRegistryClient, SchemaRegistryError, header_schema_id_serializer)
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, descriptor_pool, message_factory, timestamp_pb2

URL, KAFKA = sys.argv[1:]
Field = descriptor_pb2.FieldDescriptorProto
producer = Producer({'bootstrap.servers': KAFKA})
consumer = Consumer({'bootstrap.servers': KAFKA, 'group.id': 'python-schemas', 'enable.auto.commit': False, 'fetch.wait.max.ms': 20})


def registry():
    """A client with an empty cache, so that every answer comes from the node."""
    return SchemaRegistryClient({'url': URL})


def equal(actual, expected):
    assert actual == expected, f'{actual!r} instead of {expected!r}'


def refused(code, words, action):
    try:
        action()
    except SchemaRegistryError as error:
        equal(error.error_code, code)
        assert words in error.error_message, error.error_message
    else:
        raise AssertionError(f'{code} was expected')


def through_kafka(topic, serializer, value, deserializer):
    headers = []
    written = []
    payload = serializer(value, SerializationContext(topic, MessageField.VALUE, headers))
    producer.produce(topic, payload, partition=0, headers=headers, on_delivery=lambda error, sent: written.append(error or sent.offset()))
    equal(producer.flush(60), 0)
    consumer.assign([TopicPartition(topic, 0, written[0])])
    record = consumer.poll(60)
    return deserializer(record.value(), SerializationContext(topic, MessageField.VALUE, record.headers()))


def avro():
    money = {'type': 'record', 'name': 'Money', 'namespace': 'py', 'fields': [{'name': 'cents', 'type': 'long'}]}
    registry().register_schema('py-money', Schema(json.dumps(money), 'AVRO'))

    def order(*fields):
        record = {'type': 'record', 'name': 'Order', 'fields': [{'name': 'total', 'type': 'py.Money'}, *fields]}
        return Schema(json.dumps(record), 'AVRO', [SchemaReference('py.Money', 'py-money', 1)])

    old = {'total': {'cents': 250}}
    new = {**old, 'note': 'crème'}
    with_note = order({'name': 'note', 'type': 'string', 'default': 'none'})
    for schema, conf, value, reader, expected in [
        (order(), {}, old, None, old),
        (with_note, {}, new, None, new),
        (order(), {'auto.register.schemas': False}, old, with_note, {**old, 'note': 'none'}),
        (None, {'auto.register.schemas': False, 'use.latest.version': True}, new, None, new),
        (with_note, {'schema.id.serializer': header_schema_id_serializer}, new, None, new),
    ]:
        equal(through_kafka('py-avro', AvroSerializer(registry(), schema, conf=conf), value, AvroDeserializer(registry(), reader)), expected)
    equal(registry().get_versions('py-avro-value'), [1, 2])
    broken = order({'name': 'count', 'type': 'int'})
    equal(registry().test_compatibility('py-avro-value', broken), False)
    refused(40901, 'field count', lambda: through_kafka('py-avro', AvroSerializer(registry(), broken), {**old, 'count': 1}, None))


def json_schema():
    money = {'type': 'object', 'properties': {'cents': {'type': 'integer'}}, 'required': ['cents']}
    registry().register_schema('py-money.json', Schema(json.dumps(money), 'JSON'))

    def order(**properties):
        text = {'title': 'Order', 'type': 'object', 'additionalProperties': False,
                'properties': {'total': {'$ref': 'money.json'}, **properties}}
        return Schema(json.dumps(text), 'JSON', [SchemaReference('money.json', 'py-money.json', 1)])

    old = {'total': {'cents': 250}}
    for schema, value in [(order(), old), (order(note={'type': 'string'}), {**old, 'note': 'crème'})]:
        equal(through_kafka('py-json', JSONSerializer(schema, registry()), value, JSONDeserializer(None, schema_registry_client=registry())), value)
    equal(registry().get_versions('py-json-value'), [1, 2])
    broken = JSONSerializer(order(note={'type': 'integer'}), registry())
    refused(40901, 'field note', lambda: through_kafka('py-json', broken, old, None))


def protobuf():
    def order(*fields):
        """The second message of its file, which imports a file of ours and one of Google's."""
        money = descriptor_pb2.FileDescriptorProto(name='py/money.proto', package='py', syntax='proto3')
        money.message_type.add(name='Money').field.add(name='cents', number=1, type=Field.TYPE_INT64, label=Field.LABEL_OPTIONAL)
        file = descriptor_pb2.FileDescriptorProto(
            name='py/order.proto', package='py', syntax='proto3', dependency=['py/money.proto', 'google/protobuf/timestamp.proto'])
        file.message_type.add(name='Unused')
        message = file.message_type.add(name='Order')
        for number, (name, kind) in enumerate([('total', '.py.Money'), ('at', '.google.protobuf.Timestamp')], 1):
            message.field.add(name=name, number=number, type=Field.TYPE_MESSAGE, type_name=kind, label=Field.LABEL_OPTIONAL)
        message.field.extend(fields)
        pool = descriptor_pool.DescriptorPool()
        pool.AddSerializedFile(timestamp_pb2.DESCRIPTOR.serialized_pb)
        pool.Add(money)
        pool.Add(file)
        return message_factory.GetMessageClass(pool.FindMessageTypeByName('py.Order'))

    def note(kind):
        return Field(name='note', number=3, type=kind, label=Field.LABEL_OPTIONAL)

    Old, New, Broken = order(), order(note(Field.TYPE_STRING)), order(note(Field.TYPE_DOUBLE))
    for writer, conf, more in [
        (Old, {}, {}),
        (New, {}, {'note': 'crème'}),
        (Old, {'auto.register.schemas': False}, {}),
        (New, {'auto.register.schemas': False, 'use.latest.version': True}, {'note': 'latest'}),
        (New, {'schema.id.serializer': header_schema_id_serializer}, {'note': 'by GUID'}),
    ]:
        value = writer(total={'cents': 250}, at={'seconds': 7}, **more)
        read = through_kafka('py-proto', ProtobufSerializer(writer, registry(), conf), value, ProtobufDeserializer(New, {}, registry()))
        equal((read.total.cents, read.at.seconds, read.note), (250, 7, more.get('note', '')))
    equal(registry().get_versions('py-proto-value'), [1, 2])
    assert 'message Order' in registry().get_latest_version('py-proto-value').schema.schema_str
    refused(40901, 'note', lambda: through_kafka('py-proto', ProtobufSerializer(Broken, registry()), Broken(), None))


def administration():
    schema = Schema('{"type": "enum", "name": "Python", "symbols": ["A"]}', 'AVRO')
    schema_id = registry().register_schema('py-admin', schema, normalize_schemas=True)
    equal(registry().lookup_schema('py-admin', schema, normalize_schemas=True).schema_id, schema_id)
    equal(registry().get_subjects_by_schema_id(schema_id), ['py-admin'])
    assert 'py-admin' in registry().get_subjects()
    registry().set_compatibility('py-admin', 'FULL')
    equal(registry().get_compatibility('py-admin'), 'FULL')
    equal(registry().delete_subject('py-admin'), [1])
    equal(json.loads(registry().get_schema(schema_id).schema_str), json.loads(schema.schema_str))
    equal(registry().delete_subject('py-admin', permanent=True), [1])
    refused(40403, 'deleted permanently', lambda: registry().get_schema(schema_id))


# The node checks what the serializers write.
admin = AdminClient({'bootstrap.servers': KAFKA})
topics = [NewTopic(name, 1, 1, config={'akkord.value.schema.validation': 'content'}) for name in ('py-avro', 'py-json', 'py-proto')]
for created in admin.create_topics(topics).values():
    created.result()
for check in (avro, json_schema, protobuf, administration):
    check()
consumer.close()
print('all checks hold')
