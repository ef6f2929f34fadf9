// Runs @stomp/stompjs in a page of the node's own origin: node browser.js HOST:PORT. The queue for-browser must hold one message.
import assert from 'node:assert/strict';
import { chromium } from 'playwright-core';

const server = process.argv[2];
const browser = await chromium.launch({
  executablePath: '/usr/bin/chromium',
  args: ['--disable-gpu', '--disable-quic', '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1'],
});

async function inPage(host) {
  const client = new StompJs.Client({ brokerURL: `ws://${host}/stomp`, heartbeatIncoming: 10000, heartbeatOutgoing: 10000, reconnectDelay: 0 });
  const failure = new Promise((resolve) => (client.onStompError = resolve));
  const orFail = (promise) => Promise.race([promise, failure.then((frame) => Promise.reject(new Error(frame.body)))]);
  const first = (destination, headers) => new Promise((resolve) => client.subscribe(destination, resolve, headers));
  const receipt = (id) => orFail(new Promise((resolve) => client.watchForReceipt(id, resolve)));
  await orFail(new Promise((resolve) => { client.onConnect = resolve; client.activate(); }));

  const job = await orFail(first('/queue/for-browser', { ack: 'client' }));
  const transaction = client.begin();
  client.publish({ destination: '/queue/from-browser', body: job.body + '!', headers: { trace: job.headers.trace, transaction: transaction.id } });
  job.ack({ transaction: transaction.id });
  transaction.commit();

  const binary = first('/topic/browser.*');
  client.publish({ destination: '/topic/browser.bytes', binaryBody: new Uint8Array([0, 255, 1]) });
  const bytes = [...(await orFail(binary)).binaryBody];

  const plain = first('/log/clicks');
  const followed = receipt('follows');
  client.publish({ destination: '/topic/none', headers: { receipt: 'follows' } });
  await followed;
  await fetch('/topics/clicks', { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: '{"records":[{"value":{"x":1}}]}' });
  const click = (await orFail(plain)).body;

  const version = client.connectedVersion;
  client.publish({ destination: '/nowhere' });
  return { version, bytes, click, error: (await failure).headers.code };
}

try {
  const page = await (await browser.newContext({ bypassCSP: true })).newPage();
  page.setDefaultTimeout(90000);
  await page.goto(`http://${server}/health/ready`);
  await page.addScriptTag({ path: 'node_modules/@stomp/stompjs/bundles/stomp.umd.js' });
  assert.deepEqual(await page.evaluate(inPage, server), { version: '1.2', bytes: [0, 255, 1], click: '{"x":1}', error: 'INVALID_ARGUMENT' });
} finally {
  await browser.close();
}
