/** The tests launch Chromium with Playwright's settings, plus its address bar pages disabled. */

import { chromium, expect, test } from '@playwright/test';
import { WITHOUT_ADDRESS_BAR } from '../../chromium.ts';

const disabledFeatures = (args: readonly string[]): string[] =>
  args.flatMap((arg) => /^--disable-features=(.*)/.exec(arg)?.[1]?.split(',') ?? []);

test('the tests disable every feature that Playwright disables', async ({ launchOptions }) => {
  const server = await chromium.launchServer({ ...launchOptions, args: [], host: '127.0.0.1' });
  const theirs = disabledFeatures(server.process().spawnargs);
  await server.close();
  expect(theirs).not.toEqual([]);
  expect(disabledFeatures([WITHOUT_ADDRESS_BAR])).toEqual(expect.arrayContaining(theirs));
});
