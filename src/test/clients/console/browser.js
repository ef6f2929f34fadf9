// One page in the browser CHROMIUM, for the node whose console is at CONSOLE. A test fails if a script of the page has failed.
import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import { after, test } from 'node:test';
import { chromium } from 'playwright-core';

export const { CONSOLE, KAFKA } = process.env;

const browser = await chromium.launch({
  executablePath: process.env.CHROMIUM,
  args: ['--disable-gpu', '--disable-quic', '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1'],
});
// The authority of a secured node is made by the test, and unknown to the browser.
export const context = await browser.newContext({ reducedMotion: 'reduce', timezoneId: 'UTC', ignoreHTTPSErrors: true });
context.setDefaultTimeout(90000);
export const page = await context.newPage();

const faults = [];
page.on('pageerror', (error) => faults.push(error.stack));
page.on('console', (line) => line.type() === 'error' && !line.text().startsWith('Failed to load resource') && faults.push(line.text()));
// Some tests expect failed requests, so these are only shown beside another failure.
const failedRequests = [];
page.on('requestfailed', (request) => failedRequests.push(`${request.url()} ${request.failure().errorText}`));
after(() => browser.close());

let hasFailed = false;

/** A test that goes on from the one before, and so is not tried after a failure. */
export const step = (name, body) => test(name, async (t) => {
  if (hasFailed) return t.skip();
  try {
    await body(t);
    assert.deepEqual(faults, []);
  } catch (failure) {
    hasFailed = true;
    t.diagnostic(`${faults} The page says: ${(await page.innerText('body')).replace(/\s+/g, ' ')}`);
    t.diagnostic(`The last failed requests: ${failedRequests.slice(-5).join(', ')}`);
    throw failure;
  }
});

export const dialog = page.getByRole('dialog');
export const region = (name) => page.getByRole('region', { name, exact: true });
export const visit = (path) => page.goto(`${CONSOLE}/#/${path}`);
export const press = (name, within = page) => within.getByRole('button', { name, exact: true }).click();
export const see = (text, within = page) => within.getByText(text).first().waitFor();

/** Waits until the condition holds. */
export async function eventually(what, condition) {
  for (const until = Date.now() + 90000; !(await condition()); await pause(100)) assert.ok(Date.now() < until, what);
}

export async function fill(values) {
  for (const [name, value] of Object.entries(values)) await page.locator(`[name="${name}"]`).last().fill(value);
}

/** Presses a dialog's button, and waits until the node has done it. */
export async function submit(action) {
  await press(action, dialog);
  await dialog.waitFor({ state: 'detached' });
}

export const post = (method, body, headers) =>
  fetch(`${CONSOLE}/console/api/${method}`, { method: 'POST', headers: { 'Content-Type': 'application/json', ...headers }, body });

/** Saves the page for a person to look at, if SCREENSHOTS names a folder. */
export const screenshot = (name) => process.env.SCREENSHOTS && page.screenshot({ path: `${process.env.SCREENSHOTS}/${name}.png`, fullPage: true });
