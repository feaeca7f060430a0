/** The tests launch Chromium with Playwright's settings, plus its address bar pages disabled. */

import { chromium, expect, test } from '@playwright/test';
import { WITHOUT_ADDRESS_BAR } from '../../chromium.ts';
import { PLAIN_FLAGS } from '../harness/plainChromium.ts';

const disabledFeatures = (args: readonly string[]): string[] =>
  args.flatMap((arg) => /^--disable-features=(.*)/.exec(arg)?.[1]?.split(',') ?? []);

test('the tests disable every feature that Playwright disables', async ({ launchOptions }) => {
  const server = await chromium.launchServer({ ...launchOptions, args: [], host: '127.0.0.1' });
  const theirs = disabledFeatures(server.process().spawnargs);
  await server.close();
  expect(theirs).not.toEqual([]);
  expect(disabledFeatures([WITHOUT_ADDRESS_BAR])).toEqual(expect.arrayContaining(theirs));
});

test('the ordinary Chromium has Playwright’s flags for the keychain and against relaunches', async ({
  launchOptions,
}) => {
  const server = await chromium.launchServer({ ...launchOptions, args: [], host: '127.0.0.1' });
  const theirs = server
    .process()
    .spawnargs.filter((arg) => /^--[\w-]*(keychain|password-store|relaunch|elevate)/.test(arg));
  await server.close();
  expect(theirs).not.toEqual([]);
  expect(PLAIN_FLAGS).toEqual(expect.arrayContaining(theirs));
});
