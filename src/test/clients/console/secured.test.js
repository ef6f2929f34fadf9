// The node has the topics sales and salaries. The user admin may do everything; clerk may read sales, and describe the group audit.
import assert from 'node:assert/strict';
import { CONSOLE, dialog, eventually, fill, page, post, press, region, see, step, submit, visit } from './browser.js';

const api = async (method, request = {}) => {
  const answer = await post(method, JSON.stringify(request), as('admin'));
  assert.ok(answer.ok, `${method}: ${await answer.clone().text()}`);
  return answer.json();
};
const as = (user) => ({ Authorization: `Basic ${btoa(`${user}:secret-of-the-${user}`)}` });

step('metrics need credentials and rights', async () => {
  const status = async (headers) => (await fetch(`${CONSOLE}/metrics`, { headers })).status;
  assert.deepEqual([await status(), await status(as('clerk')), await status(as('admin'))], [401, 403, 200]);
});

step('numbers are only of what one may describe', async () => {
  const offsets = [{ topic: 'sales' }, { topic: 'salaries' }];
  for (const name of ['audit', 'payroll']) assert.ok((await post('Groups/SetOffsets', JSON.stringify({ name, offsets }), as('admin'))).ok);
  const text = async (method, user, body = '{}') => (await post(`Monitor/${method}`, body, as(user))).text();
  await eventually('the groups are measured', async () => (await text('MeasureGroups', 'admin')).includes('payroll'));
  for (const method of ['MeasureTopics', 'MeasureGroups']) {
    assert.match(await text(method, 'clerk'), /sales/);
    assert.doesNotMatch(await text(method, 'clerk'), /salaries|payroll/);
  }
  assert.match(await text('MeasureTopics', 'clerk', '{"topic":"absent"}'), /not authorized/);
  assert.match(await text('MeasureGroups', 'clerk', '{"group":"payroll"}'), /not authorized/);
  assert.match(await text('MeasureNodes', 'clerk'), /not authorized/);
});

step('a user signs in, reads what is allowed, and is refused the rest', async () => {
  const records = [{ value: btoa('ten apples') }];
  assert.ok((await post('Producer/Produce', JSON.stringify({ topic: 'sales', records }), as('admin'))).ok);
  await visit('topics/sales');
  await fill({ user: 'clerk', password: 'wrong' });
  const [refusal] = await Promise.all([page.waitForResponse('**/session'), press('Sign in')]);
  assert.doesNotMatch((await refusal.headerValue('WWW-Authenticate')) ?? '', /(^|\s)Basic/, 'the browser would ask, too');
  await page.getByRole('alert').waitFor();
  await fill({ password: 'secret-of-the-clerk' });
  await press('Sign in');
  await see('ten apples');
  await page.reload();
  await press('Produce');
  await press('Produce', dialog);
  await see('not authorized', dialog);
  await visit('topics/salaries');
  await see('not authorized', page.getByRole('main'));
});

step('counts that a user may not see are dashes, and pages for administrators refuse', async () => {
  const figure = (label) => page.locator('.figures > div').filter({ has: page.getByText(label, { exact: true }) }).locator('dd').innerText();
  await visit('cluster');
  await see('Node 1', region('Nodes'));
  assert.equal(await figure('Topics'), '–');
  assert.deepEqual((await region('Nodes').getByRole('cell').allInnerTexts()).slice(1, 3), ['–', '–']);
  await api('Groups/Delete', { name: 'audit' });
  await api('Groups/SetOffsets', { name: 'audit', offsets: [{ topic: 'salaries' }] });
  await visit('groups/audit');
  await see('You may not see the topics that this group reads.');
  assert.equal(await figure('Lag'), '–\nrecords not read');
  for (const path of ['security', 'security/acls', 'security/quotas', 'balance', 'cluster/1']) {
    await visit(path);
    await page.reload();
    await see('not authorized', page.getByRole('main'));
  }
  assert.equal((await post('Topics/DeleteRecords', '{"name":"sales"}', as('clerk'))).status, 403);
  await press('Sign out');
  await page.reload();
  await see('Sign in to Akkord');
});

step('an administrator adds a user, an ACL and a quota, and deletes them', async () => {
  const read = async () => (await post('Fetch/Fetch', '{"partitions":[{"topic":"sales","start":{"offset":0}}]}', as('intern'))).status;
  await visit('security');
  await fill({ user: 'admin', password: 'secret-of-the-admin' });
  await press('Sign in');
  await press('Add user');
  await fill({ user: 'intern', password: 'secret-of-the-intern', repeated: 'mistyped' });
  await press('Save', dialog);
  await see('The two passwords differ.');
  await fill({ repeated: 'secret-of-the-intern' });
  await submit('Save');
  assert.equal(await read(), 403);

  await page.getByRole('link', { name: 'ACLs of intern' }).click();
  await press('Add ACL');
  await fill({ resource: 'sal' });
  await dialog.getByLabel('Match').selectOption('prefixed');
  await dialog.getByLabel('read', { exact: true }).check();
  await submit('Add');
  assert.equal(await read(), 200);
  await press('Delete: allow User:intern to read topic sal…');
  await submit('Delete');
  assert.equal(await read(), 403);

  await visit('security/quotas');
  await press('Add quota');
  await fill({ user: 'intern', producer_byte_rate: '1048576' });
  await submit('Save');
  await see('Produce 1 MiB/s');
  await press('Edit: user intern');
  await fill({ producer_byte_rate: '', consumer_byte_rate: '2048' });
  await submit('Save');
  await see('Consume 2 KiB/s');
  assert.deepEqual((await api('Security/ListQuotas')).quotas, [{ holder: { user: 'intern' }, limits: { consumer_byte_rate: 2048 } }]);
  await press('Delete: user intern');
  await submit('Delete');
  await see('There are no quotas');

  await visit('security/users');
  await press('Delete intern');
  await fill({ confirmation: 'intern' });
  await submit('Delete');
  assert.equal(await read(), 401);
});

step("a node's settings show no secret", async () => {
  const { config } = await api('Cluster/DescribeConfig');
  assert.equal(config.find(({ name }) => name.endsWith('plain.sasl.jaas.config')).sensitive, true);
  assert.doesNotMatch(JSON.stringify(config), /secret-of-the/);
});
