// The page SQL. The topic sales has three records, of which the last has a text as its price.
import assert from 'node:assert/strict';
import { fill, page, press, region, see, step, visit } from './browser.js';

async function run(statement) {
  await fill({ statement });
  await page.keyboard.press('Control+Enter');
}

step('a query fails at a bad value, a lenient one shows its rows, its notices and a plot, and its address runs it again', async () => {
  await visit('sql');
  await run('SELECT item, price FROM sales ORDER BY price');
  await see('at offset 2 has a field "price"', page.getByRole('alert'));
  await page.getByRole('checkbox', { name: 'Lenient' }).check();
  await press('Run');
  await see('3 rows in', region('Result'));
  await see('1 record of "sales" has a field "price"');
  await page.getByRole('img', { name: 'price as bars' }).waitFor();
  await page.reload();
  await see('3 rows in', region('Result'));
  assert.deepEqual(await region('Result').locator('tbody td.number').allInnerTexts(), ['2.5', '10', 'NULL']);
});

step('times are plotted as a line', async () => {
  await run('SELECT to_timestamp(60 * n) AS minute, n * n AS square FROM generate_series(1, 30) n');
  await page.getByRole('img', { name: 'square over time' }).waitFor();
});

step('an error is marked in the statement', async () => {
  await run('SELECT item,\n  prize FROM sales');
  await see('Perhaps you meant the column "price".');
  assert.equal(await page.getByRole('alert').locator('mark').innerText(), 'prize');
});

step('a long query can be stopped', async () => {
  await run('SELECT sum(n % 7) FROM generate_series(1, 1000000000000) n');
  await see('Running…');
  await press('Stop');
  await see('Stopped');
});
