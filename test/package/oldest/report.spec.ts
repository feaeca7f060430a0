/** Runs on the oldest Playwright that the package supports, because these depend on what Playwright does not document. */

import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { promisify } from 'node:util';
import { expect, test } from 'tabkeeper/playwright';

if (process.env['FAILS'] === '1') {
  test('loses an update', async ({ openEnsemble }) => {
    const ensemble = await openEnsemble({ servers: 1, ui: false });
    const [till, shop] = [await ensemble.connect({ name: 'till' }), await ensemble.connect()];
    await till.create('/stock');
    await till.getData('/stock');
    await shop.setData('/stock', '9');
    await till.setData('/stock', '9');
    await expect(ensemble).toHaveZnode('/stock', '8', { timeout: 1 });
  });

  test('forgets an await', async ({ openEnsemble }) => {
    void expect(await openEnsemble({ servers: 1, ui: false })).toHaveZnode('/never');
  });
} else {
  test('the report is named beside its error, and a matcher without await fails', async ({}, testInfo) => {
    test.setTimeout(120_000);
    const cli = require.resolve('@playwright/test/cli');
    const args = [cli, 'test', 'report', '--reporter=list', '--output', testInfo.outputDir];
    const env = { ...process.env, FAILS: '1', FORCE_COLOR: '0' };
    const run = promisify(execFile)(process.execPath, args, { env });
    const { stdout } = await run.catch((error: { stdout: string }) => error);
    expect(stdout).toMatch(/1\) .*loses an update[^]*steps are in the attachment what-happened/);
    expect(stdout).toMatch(/2\) .*forgets an await[^]*Is an await missing\?[^]*2 failed/);
  });

  test('a profile with a proxy that spares localhost reaches the app', async ({
    playwright,
    tabkeeperUrl,
  }, testInfo) => {
    const server = createServer((_, response) => response.writeHead(503).end('the proxy'));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const proxy = {
      server: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
      bypass: 'localhost',
    };
    const profile = await playwright.chromium.launchPersistentContext(
      testInfo.outputPath('profile'),
      { proxy },
    );
    expect((await (await profile.newPage()).goto(tabkeeperUrl))?.status()).toBe(200);
    await profile.close();
    server.close().closeAllConnections();
  });
}
