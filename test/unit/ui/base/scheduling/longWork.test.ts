/** Long work can be cancelled. */

import { expect, test } from 'vitest';
import { inSlices } from '../../../../../src/ui/base/scheduling/inSlices.ts';

test('long work stops at its next pause after the user cancels it', async () => {
  const cancelling = new AbortController();
  const done: number[] = [];
  const endless = (function* () {
    for (let item = 0; ; item++) yield item;
  })();
  const work = { signal: cancelling.signal, progress: () => cancelling.abort() };
  await expect(inSlices(endless, work, (item) => done.push(item))).rejects.toThrow(/abort/i);
  expect(done.length).toBeGreaterThan(0);
});
