/**
 * Runs kazoo's own tests over a bridge to three tabs. `test/interop` runs them against `tabkeeper
 * server`.
 */

import { KAZOO_LIMIT_MS, kazooTests, missingForKazoo } from '../../interop/clients/kazooTests.ts';
import { reservePorts } from '../../interop/frame/ports.ts';
import { openRoom } from '../harness/ensemble.ts';
import { Program } from '../harness/program.ts';
import { seated, serving } from '../harness/room.ts';
import { expect, test } from '../harness/servers.ts';

test('kazoo’s own tests pass against tabs over a bridge', async ({ context, appUrl }) => {
  const missing = missingForKazoo();
  test.skip(missing.length > 0, `these Debian packages are missing: ${missing.join(', ')}`);
  test.setTimeout(KAZOO_LIMIT_MS);
  const { url, pages } = await openRoom(context, appUrl);
  const sids = await Promise.all(pages.map(seated));

  const block = await reservePorts();
  const [port = 0] = block.ports;
  const bridge = new Program('bridge', url, '--port', String(port));
  for (const sid of [1, 2, 3]) await bridge.prints(`Server ${sid} is here.`);
  const summary = await kazooTests({
    addresses: [0, 1, 2].map((index) => `127.0.0.1:${port + index}`),
    carryOut: async (what, index) => {
      const line = `${what} ${index + 1}`;
      await pages[0]?.evaluate((fault) => globalThis.tabkeeper?.fault(fault), line);
      // kazoo gives a client five seconds to connect after a server starts.
      const tab = pages[sids.indexOf(index + 1)];
      if (what === 'start' && tab !== undefined) await serving(tab);
    },
  });
  console.log(`kazoo over a bridge: ${summary}`);
  expect(summary).toMatch(/^\d+ passed/);
  for (const tab of pages) await serving(tab);
  expect(await bridge.stop()).toBe(0);
  await block.release();
});
