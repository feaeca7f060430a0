import { expect, test } from 'vitest';

const HELPERS = '../../package/released/helpers.mjs';

test('the checks of earlier releases never get the same free port twice', async () => {
  const { freePort } = await import(HELPERS);
  const ports = new Set<number>();
  // Linux picks at random among about 7,000, so this many would include duplicates.
  for (let count = 0; count < 500; count++) ports.add(await freePort());
  expect(ports.size).toBe(500);
});
