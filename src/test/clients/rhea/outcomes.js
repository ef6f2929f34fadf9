// Uses the queue "rhea jobs", which is bound to amq.direct with the key a/b and has the dead-letter queue rhea-dead.
import assert from 'node:assert/strict';
import { on, once } from 'node:events';
import rhea from 'rhea';

const JOBS = '/queues/rhea%20jobs';

setTimeout(() => assert.fail('the node has not answered in time'), 120_000).unref();

// Without a user name rhea skips SASL.
const connection = rhea.connect({ host: '127.0.0.1', port: Number(process.argv[2]), reconnect: false });
connection.on('connection_error', () => assert.fail(connection.error.description));

/** Returns the name of the outcome. */
async function send(address, message) {
  const sender = connection.open_sender({ target: { address } });
  await once(sender, 'sendable');
  sender.send(message);
  const outcome = await Promise.race(['accepted', 'released', 'rejected'].map((name) => once(sender, name).then(() => name)));
  sender.close();
  return outcome;
}

async function receiver(source, options = {}) {
  const link = connection.open_receiver({ source, credit_window: 0, autoaccept: false, ...options });
  const messages = on(link, 'message');
  await once(link, 'receiver_open');
  link.read = async () => (await messages.next()).value[0];
  link.take = () => {
    link.add_credit(1);
    return link.read();
  };
  return link;
}

// Exchanges
assert.equal(await send('/exchanges/amq.direct/unbound', { body: 'lost' }), 'released');
const sent = {
  message_id: 7,
  message_annotations: { 'x-nested': { list: [1, 'two'] } },
  application_properties: { when: new Date(17_000), bytes: Buffer.from([0, 255]) },
  reply_to: '/queues/rhea-dead',
  body: { job: 'resize', sizes: [1, 2] },
};
assert.equal(await send('/exchanges/amq.direct/a%2Fb', sent), 'accepted');

// Outcomes, each confirmed by the node before the client settles
const jobs = await receiver(JOBS, { rcv_settle_mode: 1 });
const settled = async (decide) => {
  const confirmed = once(jobs, 'settled');
  decide();
  await confirmed;
};
let { message, delivery } = await jobs.take();
for (const [field, value] of Object.entries(sent)) assert.deepEqual(message[field], value, field);
assert.equal(message.first_acquirer, true);
await settled(() => delivery.release());
({ message, delivery } = await jobs.take());
assert.deepEqual([message.delivery_count ?? 0, message.first_acquirer ?? false], [0, false]);
await settled(() => delivery.modified({ delivery_failed: true }));
({ message, delivery } = await jobs.take());
assert.equal(message.delivery_count, 1);
await settled(() => delivery.modified({ undeliverable_here: true }));

// A drain delivers what is there, but not the message that is undeliverable here
assert.equal(await send(JOBS, { body: 'second' }), 'accepted');
const drained = once(jobs, 'receiver_drained');
jobs.drain = true;
jobs.add_credit(10);
({ message, delivery } = await jobs.read());
assert.equal(message.body, 'second');
await drained;
await settled(() => delivery.accept());

const other = await receiver(JOBS);
(await other.take()).delivery.reject();
const dead = await receiver('rhea-dead', { snd_settle_mode: 1 });
({ message, delivery } = await dead.take());
assert.deepEqual([message.body, message.application_properties['x-first-death-reason']], [sent.body, 'rejected']);
assert.equal(delivery.remote_settled, true);

// A reply through a dynamic source and the anonymous relay
const replies = await receiver({ dynamic: true });
assert.equal(await send(undefined, { to: replies.source.address, body: 'reply' }), 'accepted');
assert.equal((await replies.take()).message.body, 'reply');

// A selector on a topic with a wildcard
const news = await receiver({ address: '/topic/rhea.*', filter: rhea.filter.selector('size > 5') });
for (const size of [1, 9]) await send('/topic/rhea.news', { application_properties: { size }, body: size });
assert.equal((await news.take()).message.body, 9);

connection.close();
await once(connection, 'connection_close');
