// Records with a schema in the console; each test goes on from the one before.
import assert from 'node:assert/strict';
import { dialog, fill, page, post, press, region, see, step, submit, visit } from './browser.js';

const PARCEL = {
  type: 'record',
  name: 'post.Parcel',
  fields: [
    { name: 'id', type: 'long' },
    { name: 'state', type: { type: 'enum', name: 'State', symbols: ['PACKED', 'DELIVERED'] } },
    { name: 'to', type: ['null', { type: 'record', name: 'Address', fields: [{ name: 'town', type: 'string' }] }], default: null },
  ],
};

const records = page.getByRole('list', { name: 'Records' });
const api = async (method, request) => {
  const answer = await post(method, JSON.stringify(request));
  assert.ok(answer.ok, `${method}: ${await answer.clone().text()}`);
  return answer.json();
};
const seeValues = (count) => page.waitForFunction(
  (wanted) => !(document.querySelector('.status')?.textContent ?? '…').includes('…') && document.querySelectorAll('.records .value').length === wanted,
  count,
);

step('JSON is produced with the schema that the topic requires, after a refusal that names the field', async () => {
  await api('Schemas/Register', { subject: 'parcels-value', schema: { text: JSON.stringify(PARCEL) } });
  await api('Topics/Create', { name: 'parcels', partitions: 1, config: { 'akkord.value.schema.validation': 'content' } });
  await visit('topics/parcels/messages');
  await press('Produce');
  assert.equal(await dialog.locator('[name="valueSchema"]').inputValue(), 'parcels-value');
  await fill({ value: '{"id":1,"state":"PACKED","to":{"town":5}}' });
  await press('Produce', dialog);
  await see('field to.town: expected a string', dialog.getByRole('alert'));
  await fill({ value: '{"id":9007199254740993,"state":"PACKED","to":{"town":"Zürich"}}' });
  await submit('Produce');
  await see('{"id":9007199254740993,"state":"PACKED","to":{"town":"Zürich"}}', records);
});

step('a decoded value is a tree, and its bytes are still there', async () => {
  await records.getByRole('button').first().click();
  await see(/Avro post\.Parcel, schema \d+/, region('Value'));
  await see('9007199254740993', region('Value').locator('.tree'));
  await see('"Zürich"', region('Value').locator('.tree'));
  await press('Hex', region('Value'));
  await see(/^000000 {2}00 00 00 00/, region('Value'));
});

step('a copy is edited as JSON', async () => {
  await press('Produce a copy');
  assert.match(await dialog.locator('[name="value"]').inputValue(), /^\{"id":9007199254740993,/);
  await fill({ value: '{"id":2,"state":"DELIVERED"}' });
  await submit('Produce');
  await seeValues(2);
});

step('the search finds what only the decoded record contains', async () => {
  await fill({ text: '"state":"DELIVERED"' });
  await press('Search');
  await seeValues(1);
  await see('"state":"DELIVERED"', records.locator('mark'));
});

step('a record that arrives while the page is live is decoded', async () => {
  await press('Live');
  await see('following');
  const { payloads } = await api('Payloads/Encode', { subject: 'parcels-value', json: [btoa('{"id":77,"state":"DELIVERED"}')] });
  await api('Producer/Produce', { topic: 'parcels', records: [{ value: payloads[0] }] });
  await see('{"id":77,', records);
});
