// The link that `akkord example` prints, in LINK.
import assert from 'node:assert/strict';
import { page, region, see, step } from './browser.js';

step('the three figures are shown and plotted, and follow the live query', async () => {
  await page.goto(process.env.LINK);
  await see(/^Live, [1-9]/, region('Result'));
  assert.deepEqual(await page.locator('.figures dt').allInnerTexts(), ['new_users', 'active_users', 'goods_sold']);
  const before = await page.locator('.figures').textContent();
  await page.waitForFunction((shown) => document.querySelector('.figures').textContent !== shown, before);
  await page.getByRole('img', { name: 'goods_sold over time' }).waitFor();
  if (process.env.SCREENSHOT) await page.screenshot({ path: process.env.SCREENSHOT, fullPage: true });
});
