// The serializers and the registry client of @confluentinc/schemaregistry against a node. Argument: the node's URL.
const assert = require('node:assert/strict');
const { create, createFileRegistry } = require('@bufbuild/protobuf');
const { FieldDescriptorProto_Type: Type, FileDescriptorSetSchema } = require('@bufbuild/protobuf/wkt');
const {
  AvroDeserializer, AvroSerializer, JsonDeserializer, JsonSerializer, ProtobufDeserializer, ProtobufSerializer, SchemaRegistryClient, SerdeType,
} = require('@confluentinc/schemaregistry');

/** A client with an empty cache, so that every answer comes from the node. */
const registry = () => new SchemaRegistryClient({ baseURLs: [process.argv[2]] });
const plain = (value) => JSON.parse(JSON.stringify(value));
const incompatible = (field) => ({ errorCode: 40901, message: new RegExp(field) });

/** Registers a version, then writes with the subject's latest one and reads by the record's id. */
async function evolve(Serializer, Deserializer, topic, schema, value) {
  const id = await registry().register(`${topic}-value`, schema);
  const record = await new Serializer(registry(), SerdeType.VALUE, { useLatestVersion: true }).serialize(topic, value);
  assert.equal(record.readInt32BE(1), id);
  assert.deepEqual(plain(await new Deserializer(registry(), SerdeType.VALUE, {}).deserialize(topic, record)), value);
}

async function avro() {
  const money = { type: 'record', name: 'Money', namespace: 'js', fields: [{ name: 'cents', type: 'long' }] };
  await registry().register('js-money', { schemaType: 'AVRO', schema: JSON.stringify(money) });
  const order = (...fields) => ({
    schemaType: 'AVRO',
    schema: JSON.stringify({ type: 'record', name: 'Order', fields: [{ name: 'total', type: 'js.Money' }, ...fields] }),
    references: [{ name: 'js.Money', subject: 'js-money', version: 1 }],
  });
  const total = { cents: 250 };
  await evolve(AvroSerializer, AvroDeserializer, 'js-avro', order(), { total });
  await evolve(AvroSerializer, AvroDeserializer, 'js-avro', order({ name: 'note', type: 'string', default: '' }), { total, note: 'crème' });
  await assert.rejects(registry().register('js-avro-value', order({ name: 'count', type: 'int' })), incompatible('field count'));

  const inferred = await new AvroSerializer(registry(), SerdeType.VALUE, { autoRegisterSchemas: true }).serialize('js-inferred', { total });
  assert.deepEqual(plain(await new AvroDeserializer(registry(), SerdeType.VALUE, {}).deserialize('js-inferred', inferred)), { total });
}

async function jsonSchema() {
  const money = { type: 'object', properties: { cents: { type: 'integer' } }, required: ['cents'] };
  await registry().register('js-money.json', { schemaType: 'JSON', schema: JSON.stringify(money) });
  const order = (properties) => ({
    schemaType: 'JSON',
    schema: JSON.stringify({ type: 'object', additionalProperties: false, properties: { total: { $ref: 'money.json' }, ...properties } }),
    references: [{ name: 'money.json', subject: 'js-money.json', version: 1 }],
  });
  const total = { cents: 250 };
  await evolve(JsonSerializer, JsonDeserializer, 'js-json', order(), { total });
  await evolve(JsonSerializer, JsonDeserializer, 'js-json', order({ note: { type: 'string' } }), { total, note: 'crème' });
  await assert.rejects(registry().register('js-json-value', order({ note: { type: 'integer' } })), incompatible('field note'));
  const validating = new JsonSerializer(registry(), SerdeType.VALUE, { useLatestVersion: true, validate: true });
  await assert.rejects(validating.serialize('js-json', { total: { cents: 'many' } }), /Invalid message/);
}

async function protobuf() {
  const field = (name, number, type, typeName) => ({ name, jsonName: name, number, type, typeName, label: 1 });
  async function write(fields, values) {
    const files = createFileRegistry(create(FileDescriptorSetSchema, {
      file: [
        { name: 'js/money.proto', package: 'js', syntax: 'proto3', messageType: [{ name: 'Money', field: [field('cents', 1, Type.INT32)] }] },
        {
          name: 'js/order.proto',
          package: 'js',
          syntax: 'proto3',
          dependency: ['js/money.proto'],
          messageType: [{ name: 'Unused' }, { name: 'Order', field: [field('total', 1, Type.MESSAGE, '.js.Money'), ...fields] }],
        },
      ],
    }));
    const order = files.getMessage('js.Order');
    const serializer = new ProtobufSerializer(registry(), SerdeType.VALUE, { autoRegisterSchemas: true });
    serializer.registry.add(order);
    return serializer.serialize('js-proto', create(order, { total: { cents: 250 }, ...values }));
  }
  const read = (record) => new ProtobufDeserializer(registry(), SerdeType.VALUE, {}).deserialize('js-proto', record);

  assert.equal((await read(await write([], {}))).total.cents, 250);
  assert.equal((await read(await write([field('note', 2, Type.STRING)], { note: 'crème' }))).note, 'crème');
  assert.deepEqual(await registry().getAllVersions('js-proto-value'), [1, 2]);
  await assert.rejects(write([field('note', 2, Type.DOUBLE)], {}), incompatible('note'));
}

async function administration() {
  const schema = { schemaType: 'AVRO', schema: '{"type": "enum", "name": "JavaScript", "symbols": ["A"]}' };
  const id = await registry().register('js-admin', schema, true);
  assert.equal(await registry().getId('js-admin', schema, true), id);
  assert.ok((await registry().getAllSubjects()).includes('js-admin'));
  await registry().updateCompatibility('js-admin', 'FULL');
  assert.equal((await registry().getConfig('js-admin')).compatibilityLevel, 'FULL');
  assert.deepEqual(await registry().deleteSubject('js-admin'), [1]);
  assert.deepEqual(await registry().deleteSubject('js-admin', true), [1]);
  await assert.rejects(registry().getBySubjectAndId('js-admin', id), { errorCode: 40403 });
}

(async () => {
  for (const check of [avro, jsonSchema, protobuf, administration]) await check();
  console.log('all checks hold');
})();
