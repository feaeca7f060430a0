/** The parts of `window.tabkeeper` that tests use, including after a test has closed its client. */

import { expect, test } from '../harness/servers.ts';

test('a script in the page can close the client and use it again, build multis with Op, and find its own server’s events', async ({
  openEnsemble,
}) => {
  const tab = (await openEnsemble({ servers: 1, ui: false })).tab(1);
  const found = await tab.evaluate(async () => {
    const { tabkeeper } = globalThis;
    if (tabkeeper === undefined) throw new Error('this tab has no seat yet');
    await tabkeeper.client.close();
    const { client, Op, events } = tabkeeper;
    await client.multi([Op.create('/a', 'x'), Op.create('/a/b'), Op.check('/a', 0)]);
    const { children } = await client.getChildren('/a');
    const own = tabkeeper.status().server;
    return { children, isOwn: events.some(({ server }) => server === own) };
  });
  expect(found).toEqual({ children: ['b'], isOwn: true });
});
