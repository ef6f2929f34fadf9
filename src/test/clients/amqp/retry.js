// Retries a rejected message after a pause, by two dead-letter exchanges. Argument: the node's AMQP port.
import assert from 'node:assert/strict';
import amqp from 'amqplib';

const connection = await amqp.connect(`amqp://127.0.0.1:${process.argv[2]}`);
const channel = await connection.createConfirmChannel();
await channel.assertQueue('mail', { deadLetterExchange: '', deadLetterRoutingKey: 'mail.wait', maxPriority: 5 });
await channel.assertQueue('mail.wait', { deadLetterExchange: '', deadLetterRoutingKey: 'mail', messageTtl: 100 });

const headers = { attempt: 1, ratio: 0.5, tags: ['a', { nested: true }], raw: Buffer.from([0, 255]) };
channel.sendToQueue('mail', Buffer.from('ordinary'), { priority: 1 });
channel.sendToQueue('mail', Buffer.from('urgent'), { priority: 5, headers });
await channel.waitForConfirms();

const seen = [];
let retried;
await channel.prefetch(1);
await new Promise((resolve) => {
  channel.consume('mail', (message) => {
    seen.push(message.content.toString());
    if (seen.length === 1) channel.reject(message, false);
    else channel.ack(message);
    if (message.properties.headers?.['x-death']) retried = message;
    if (seen.length === 3) resolve();
  });
});

assert.equal(seen[0], 'urgent');
assert.deepEqual(retried.properties.headers['x-death'].map((death) => death.reason), ['expired', 'rejected']);
for (const [name, value] of Object.entries(headers)) assert.deepEqual(retried.properties.headers[name], value);
await connection.close();
