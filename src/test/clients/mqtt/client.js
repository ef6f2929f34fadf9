// Runs MQTT.js over TCP and in a browser, and looks at the result in the console: node client.js MQTT_PORT HOST:HTTP_PORT [SCREENSHOT].
import assert from 'node:assert/strict';
import mqtt from 'mqtt';
import { chromium } from 'playwright-core';

const [port, server, screenshot] = process.argv.slice(2);
const MARKUP = '<b id=planted>';
const MESSAGES = 2000;

const service = await mqtt.connectAsync(`mqtt://127.0.0.1:${port}`, { protocolVersion: 5, clientId: `service ${MARKUP}`, reconnectPeriod: 0 });
const numbers = [];
const allArrived = new Promise((resolve) => service.on('message', (topic, payload, { properties }) => {
  if (topic === 'js/ask') service.publish(properties.responseTopic, `${payload}!`, { properties: { correlationData: properties.correlationData } });
  else if (numbers.push(Number(payload)) === MESSAGES) resolve();
}));
await service.subscribeAsync(['js/ask', 'js/numbers'], { qos: 1 });
await service.publishAsync(`js/rooms/${MARKUP}`, MARKUP, { qos: 1, retain: true });

// MQTT.js sends all of these at once, whatever the server's receive maximum.
const expected = Array.from({ length: MESSAGES }, (_, number) => number);
await Promise.all(expected.map((number) => service.publishAsync('js/numbers', `${number}`, { qos: 1 })));
await allArrived;
assert.deepEqual(numbers, expected);

async function inPage(host) {
  const client = await mqtt.connectAsync(`ws://${host}/mqtt`, { protocolVersion: 5, reconnectPeriod: 0 });
  const next = () => new Promise((resolve) => client.once('message', (topic, payload, { properties }) => resolve(`${payload} ${properties?.correlationData}`)));
  const retained = next();
  await client.subscribeAsync(['js/rooms/+', 'js/reply'], { qos: 2 });
  const first = await retained;
  const reply = next();
  await client.publishAsync('js/ask', 'größe', { qos: 2, properties: { responseTopic: 'js/reply', correlationData: '7' } });
  return [first, await reply];
}

const browser = await chromium.launch({
  executablePath: '/usr/bin/chromium',
  args: ['--disable-gpu', '--disable-quic', '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1'],
});
try {
  const page = await (await browser.newContext({ bypassCSP: true })).newPage();
  page.setDefaultTimeout(90000);
  await page.goto(`http://${server}/health/ready`);
  await page.addScriptTag({ path: 'node_modules/mqtt/dist/mqtt.min.js' });
  assert.deepEqual(await page.evaluate(inPage, server), [`${MARKUP} undefined`, 'größe! 7']);

  const admin = await browser.newPage();
  admin.setDefaultTimeout(90000);
  await admin.goto(`http://${server}/#/mqtt`);
  const row = admin.getByRole('row', { name: /^service .* connected js\/ask/ });
  const tree = admin.getByRole('region', { name: 'Retained messages' });
  await tree.getByText('js/').click();
  await tree.getByText('rooms/').click();
  await tree.getByText(`${MARKUP} ${MARKUP}`).waitFor();
  await row.waitFor();
  if (screenshot) await admin.screenshot({ path: screenshot });
  assert.equal(await admin.locator('#planted').count(), 0);
  const kicked = new Promise((resolve) => service.once('disconnect', resolve));
  await row.getByRole('button', { name: 'Disconnect' }).click();
  await admin.getByRole('dialog').getByRole('button', { name: 'Disconnect' }).click();
  assert.equal((await kicked).reasonCode, 0x98);
} finally {
  await browser.close();
  service.end(true);
}
