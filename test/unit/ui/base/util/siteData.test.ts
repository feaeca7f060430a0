/** The one layer for Web Storage, which never throws if the storage is full or forbidden. */

import * as fc from 'fast-check';
import { afterEach, expect, it, vi } from 'vitest';
import { listStoredKeys, storedText } from '../../../../../src/ui/base/util/siteData.ts';
import { TEST_SEED } from '../../../seed.ts';

afterEach(() => vi.unstubAllGlobals());

it('a value is what was last written with success, however full the storage is', async () => {
  const writes = fc.array(fc.option(fc.string({ maxLength: 8 })));
  await fc.assert(
    fc.property(fc.nat(8), writes, (quota, texts) => {
      const items = new Map<string, string>();
      const stored = storedText('key', {
        getItem: (key) => items.get(key) ?? null,
        removeItem: (key) => void items.delete(key),
        setItem(key, text) {
          if (text.length > quota) throw new DOMException('Full.', 'QuotaExceededError');
          items.set(key, text);
        },
      });
      let expected: string | null = null;
      for (const text of texts) {
        const fits = (text?.length ?? 0) <= quota;
        expect(stored.write(text)).toBe(fits);
        if (fits) expected = text;
        expect(stored.read()).toBe(expected);
      }
    }),
    { seed: TEST_SEED },
  );
});

it('a forbidden storage is empty, and takes nothing', () => {
  vi.stubGlobal('localStorage', null);
  for (const area of ['localStorage', 'sessionStorage'] as const) {
    const stored = storedText('key', area);
    expect([stored.write('a'), stored.update(() => 'a')]).toEqual([false, false]);
    expect([stored.read(), listStoredKeys(area)]).toEqual([null, []]);
  }
});
