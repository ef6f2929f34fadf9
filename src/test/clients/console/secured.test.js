// The node has the topics sales and salaries. The user admin may do everything; clerk may read sales, and describe the group audit.
import assert from 'node:assert/strict';
import { CONSOLE, dialog, fill, page, post, press, see, step, visit } from './browser.js';

const as = (user) => ({ Authorization: `Basic ${btoa(`${user}:secret-of-the-${user}`)}` });

step('metrics need credentials and rights', async () => {
  const status = async (headers) => (await fetch(`${CONSOLE}/metrics`, { headers })).status;
  assert.deepEqual([await status(), await status(as('clerk')), await status(as('admin'))], [401, 403, 200]);
});

step('numbers are only of what one may describe', async () => {
  const offsets = [{ topic: 'sales' }, { topic: 'salaries' }];
  for (const name of ['audit', 'payroll']) assert.ok((await post('Groups/SetOffsets', JSON.stringify({ name, offsets }), as('admin'))).ok);
  const text = async (method, user, body = '{}') => (await post(`Monitor/${method}`, body, as(user))).text();
  for (const until = Date.now() + 60000; !(await text('MeasureGroups', 'admin')).includes('payroll');) assert.ok(Date.now() < until);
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
  await press('Sign out');
  await page.reload();
  await see('Sign in to Akkord');
});
