// The node stands by for a site, through the mirror `east`. The site has a queue with one message.
import { dialog, fill, press, screenshot, see, step, submit, visit } from './browser.js';

step('a mirror is promoted with the rest of its site', async () => {
  await visit('mirrors/east');
  await press('Promote');
  await fill({ confirmation: 'east' });
  await screenshot('promote');
  await press('Promote', dialog);
  await see('Restored the rest of the site', dialog);
  await screenshot('promoted');
  await submit('Done');
  await visit('queues/of-the-site');
  await see(/^1wait for a consumer/);
  await press('Reload');
  await see('waiting job');
});
