// node clients.mjs HOST:PORT. The node has the empty topics "resumed" (three partitions) and "socket" (one), and takes bodies of 2 MiB.
import assert from 'node:assert/strict';
import { on, once } from 'node:events';
import http2 from 'node:http2';
import net from 'node:net';
import { Validator } from '@seriousme/openapi-schema-validator';
import { CloudEvent, HTTP } from 'cloudevents';
import { EventSource } from 'eventsource';
import WebSocket from 'ws';

const node = new URL(`http://${process.argv[2]}`);
const numbers = (count) => [...Array(count).keys()];

async function post(path, { headers, body }) {
  const answer = await fetch(new URL(path, node), { method: 'POST', headers, body });
  assert.equal(answer.status, 200, await answer.clone().text());
  return answer.json();
}

// Passes each connection on to the node, and cuts it after so many bytes of answer.
async function breakingRelay(bytes) {
  const relay = net.createServer((client) => {
    const server = net.connect(node.port, node.hostname);
    let left = bytes;
    client.on('error', () => server.destroy()).pipe(server);
    server.on('data', (data) => {
      client.write(data.subarray(0, left));
      if ((left -= data.length) > 0) return;
      client.end();
      server.destroy();
    });
  });
  await once(relay.listen(0, '127.0.0.1'), 'listening');
  return relay.address().port;
}

async function anEventSourceGoesOnWhereItsConnectionBroke() {
  const records = numbers(900).map((value) => ({ value, partition: value % 3 }));
  await post('/topics/resumed', { headers: { 'content-type': 'application/json' }, body: JSON.stringify({ records }) });
  const source = new EventSource(`http://127.0.0.1:${await breakingRelay(65_000)}/topics/resumed/stream?from=beginning`);
  const read = [];
  let connections = 0;
  source.onopen = () => connections++;
  await new Promise((done) => (source.onmessage = (event) => read.push(JSON.parse(event.data)) === records.length && done()));
  source.close();
  assert.ok(connections > 1);
  const valuesOf = (all, partition) => all.filter((each) => each.partition === partition).map((each) => each.value);
  for (const partition of numbers(3)) assert.deepEqual(valuesOf(read, partition), valuesOf(records, partition));
}

async function open(query, options) {
  const socket = new WebSocket(`ws://${node.host}/topics/socket/socket${query}`, options);
  const messages = on(socket, 'message');
  socket.next = async () => JSON.parse((await messages.next()).value[0]);
  await once(socket, 'open');
  return socket;
}

async function aSocketWritesAndReadsInOrder() {
  const socket = await open('?from=end');
  for (const value of numbers(200)) {
    if (value === 100) socket.send('no JSON');
    socket.send(JSON.stringify({ records: [{ value }] }), { binary: value % 2 === 0 });
  }
  const heard = [];
  while (heard.length < 402) heard.push(await socket.next());
  const answers = heard.filter(({ type }) => type === 'produced' || type === 'refused');
  const records = heard.filter(({ type }) => type === 'record');
  assert.equal(answers.splice(100, 1)[0].error_code, 400);
  assert.deepEqual(answers.map(({ offsets }) => offsets[0].offset), numbers(200));
  assert.deepEqual(records.map(({ value }) => value), numbers(200));
  socket.close();
  await once(socket, 'close');

  const again = await open(`?from=${records[149].position}`);
  assert.equal((await again.next()).type, 'start');
  assert.equal((await again.next()).value, 150);
  again.terminate();
}

async function aSocketAnswersWhatCameBeforeAMessageThatIsTooLarge() {
  const socket = await open('');
  const closed = once(socket, 'close');
  socket.send(JSON.stringify({ records: [{ value: 'x'.repeat(500_000) }] }));
  socket.send(' '.repeat(3 << 20));
  assert.equal((await socket.next()).type, 'produced');
  assert.equal((await socket.next()).error_code, 413);
  await closed;
}

async function aLargeRecordComesWholeThroughASocket() {
  const socket = await open('?from=end');
  const values = ['🍵'.repeat(100_000), `x${'🍵'.repeat(100_000)}`, 'small'];
  socket.send(JSON.stringify({ records: values.map((value) => ({ value })) }));
  const heard = [];
  while (heard.length < 5) heard.push(await socket.next());
  assert.ok(heard.filter(({ type }) => type === 'record').every(({ value }, at) => value === values[at]));
  socket.terminate();
}

async function aPageOfAnotherSiteGetsNoSocket() {
  await assert.rejects(open('', { origin: 'https://other.example' }), /403/);
}

async function cloudEventsComeBackInEitherMode() {
  const sent = new CloudEvent({ source: '/shop', type: 'sold', subject: 'tea', datacontenttype: 'application/json', data: { cups: 2 } });
  for (const mode of [HTTP.binary, HTTP.structured]) {
    const { offsets } = await post('/topics/sdk', mode(sent));
    for (const accept of ['*/*', 'application/cloudevents+json']) {
      const answer = await fetch(new URL(`/topics/sdk/partitions/0/events/${offsets[0].offset}`, node), { headers: { accept } });
      const read = HTTP.toEvent({ headers: Object.fromEntries(answer.headers), body: await answer.text() });
      for (const field of ['id', 'source', 'type', 'subject', 'time', 'data']) assert.deepEqual(read[field], sent[field]);
    }
  }
}

async function http2ServesTheSameAndOutlastsARefusedBody() {
  const session = http2.connect(node);
  const status = async (stream) => (await once(stream, 'response'))[0][':status'];
  const send = (body) => session.request({ ':method': 'POST', ':path': '/topics/two', 'content-type': 'application/json' }).end(body);
  assert.equal(await status(send(' '.repeat(3 << 20))), 413);
  assert.equal(await status(send('{"records":[{"value":"over h2"}]}')), 200);
  assert.equal(await status(session.request({ ':method': 'HEAD', ':path': '/health/live' })), 200);
  assert.equal(await status(session.request({ ':path': '/topics', ':authority': 'other.example' })), 421);
  let events = '';
  for await (const part of session.request({ ':path': '/topics/two/stream?from=beginning', origin: node.origin }))
    if ((events += part).includes('over h2')) break;
  assert.match(events, /over h2/);
  session.destroy();
}

async function theDescriptionIsOpenApi() {
  const description = await (await fetch(new URL('/openapi.json', node))).json();
  assert.deepEqual(await new Validator().validate(description), { valid: true });
}

setTimeout(() => assert.fail('the last check has not ended'), 120_000);
for (const check of [
  theDescriptionIsOpenApi,
  cloudEventsComeBackInEitherMode,
  anEventSourceGoesOnWhereItsConnectionBroke,
  aSocketWritesAndReadsInOrder,
  aSocketAnswersWhatCameBeforeAMessageThatIsTooLarge,
  aLargeRecordComesWholeThroughASocket,
  aPageOfAnotherSiteGetsNoSocket,
  http2ServesTheSameAndOutlastsARefusedBody,
]) {
  console.log(check.name);
  await check();
}
console.log('all checks hold');
process.exit(0);
