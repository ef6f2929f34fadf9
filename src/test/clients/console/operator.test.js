// The node of FeaturesInSightTest. An AMQP worker rejects every message of the queue `jobs`, whose dead letters go to `failed`.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { dialog, eventually, fill, page, post, press, region, screenshot, see, step, submit, visit } from './browser.js';

const row = (name) => page.getByRole('row', { name });
const follow = (name) => page.getByRole('link', { name, exact: true }).first().click();
const seeReady = (count) => see(new RegExp(`^${count}wait for a consumer`));

async function publish(values) {
  await press('Publish');
  await fill(values);
  await submit('Publish');
}

async function downloaded(button) {
  const [file] = await Promise.all([page.waitForEvent('download'), press(button)]);
  return readFileSync(await file.path(), 'utf8');
}

step('an exchange has a page that binds and publishes', async () => {
  await post('ExchangeAdmin/Create', JSON.stringify({ exchange: { name: 'shop', type: 'topic', durable: true } }));
  await visit('exchanges');
  await follow('shop');
  await press('Bind', region('Bindings'));
  await fill({ destination: 'jobs', key: 'image.*' });
  await submit('Bind');
  await press('Publish');
  await fill({ body: 'resize 17.png', key: 'video.new' });
  await press('Publish', dialog);
  await see('No binding matches', dialog);
  await screenshot('exchange');
  await fill({ key: 'image.new' });
  await submit('Publish');
});

step("a queue's page shows its consumers and bindings, and publishes", async () => {
  await follow('jobs');
  await see('rejects-all', region('Consumers'));
  await press('Bind', region('Bindings'));
  await fill({ source: 'amq.fanout' });
  await submit('Bind');
  await publish({ body: 'resize 18.png', headers: 'tenant=a' });
  await publish({ body: 'resize 19.png' });
  await see('3 dead');
  await screenshot('queue');
  await press('Unbind', row(/amq.fanout/));
  await submit('Unbind');
});

step('graphs have their history when the page opens', async () => {
  const charts = { 'queues/failed': 'Length', 'topics/orders/partitions': 'Growth', 'groups/billing': 'Lag', 'mirrors/east': 'Copied', mqtt: 'Connections' };
  for (const [path, title] of Object.entries(charts)) {
    const [section, name = ''] = path.split('/');
    const kind = `HISTORY_KIND_${section.replace(/s$/, '').toUpperCase()}`;
    const history = async () => (await post('Monitor/History', JSON.stringify({ kind, name }))).json();
    await eventually(`${path} has a history`, async () => (await history()).points?.length > 1);
    await visit(path);
    await region(title).getByRole('img').waitFor();
    await screenshot(`history-${section}`);
  }
  for (const range of ['15 minutes', 'Hour', 'Day']) await press(range);
});

step('clients are listed, filtered and closed', async () => {
  await follow('Clients');
  await row(/thumbnail-worker.*AMQP 0-9-1.*RabbitMQ.*queue jobs/).waitFor();
  await screenshot('clients');
  await page.setViewportSize({ width: 360, height: 740 });
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 360);
  await screenshot('clients-phone');
  await page.setViewportSize({ width: 1280, height: 720 });
  await page.getByRole('combobox', { name: 'Protocol' }).selectOption('MQTT');
  await press('Close', row(/thermostat-17.*plant\/#/));
  await submit('Close');
  await see('No such connection.');
  await page.getByRole('combobox', { name: 'Protocol' }).selectOption('');
  await page.getByRole('searchbox').fill('THUMB');
  await see(/^1 connection$/);
  await follow('thumbnail-worker');
  await row(/^1 plain 0 0 3 0/).waitFor();
  await screenshot('client');
  await press('Close');
  await fill({ reason: 'it rejects everything' });
  await submit('Close');
});

step('dead letters go back, one and then all', async () => {
  await visit('queues/failed');
  await seeReady(3);
  await press('Reload');
  await page.getByRole('button', { name: /resize 18/ }).click();
  await screenshot('dead-letters');
  await press('Redrive');
  await submit('Redrive');
  await seeReady(2);
  await press('Redrive all');
  await submit('Redrive');
  await see('Moved 2 messages back.');
  await visit('queues/jobs');
  await seeReady(3);
  await follow('shop');
  await see('virtual host /');
  await press('Delete');
  await fill({ confirmation: 'shop' });
  await submit('Delete');
});

step('the list of topics leaves out queues and internal topics, and marks mirrored ones', async () => {
  await visit('topics');
  await row(/^invoices mirrored by east/).waitFor();
  assert.equal(await row(/^(jobs|__)/).count(), 0);
  await screenshot('topics');
  await press('Show queues and internal topics');
  await row(/^jobs queue/).waitFor();
  await row(/^__mqtt_state internal/).waitFor();
});

step('the result of a statement is downloaded whole', async () => {
  await visit(`sql?${new URLSearchParams({ q: `SELECT 9007199254740993 AS n, 'a,"b"' AS t, NULL::text AS z, true AS b` })}`);
  assert.equal(await downloaded('Download CSV'), 'n,t,z,b\r\n9007199254740993,"a,""b""",,t\r\n');
  assert.equal(await downloaded('Download JSON'), '{"n":9007199254740993,"t":"a,\\"b\\"","z":null,"b":true}\n');
  await screenshot('sql');
  await visit(`sql?${new URLSearchParams({ q: 'SELECT amount FROM orders' })}`);
  await see('The first 5,000 rows');
  assert.equal(await downloaded('Download CSV'), `amount\r\n${'1\r\n'.repeat(6000)}`);
});
