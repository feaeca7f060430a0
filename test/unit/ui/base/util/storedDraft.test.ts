import { afterEach, expect, it, vi } from 'vitest';
import { StoredDraft } from '../../../../../src/ui/base/util/storedDraft.ts';

afterEach(() => vi.unstubAllGlobals());

it('a draft is replaced only once its copy is stored', () => {
  const items = new Map([['draft', 'an hour of work']]);
  let isFull = true;
  vi.stubGlobal('localStorage', {
    getItem: (key: string) => items.get(key) ?? null,
    setItem(key: string, text: string) {
      if (isFull && !items.has(key)) throw new DOMException('Full.', 'QuotaExceededError');
      items.set(key, text);
    },
  });
  const draft = new StoredDraft('draft');
  expect([draft.replace(null, 'example'), draft.read()]).toEqual([false, 'an hour of work']);
  isFull = false;
  expect([draft.replace(null, 'example'), draft.read()]).toEqual([true, 'example']);
  expect(draft.listEarlier()).toMatchObject([{ text: 'an hour of work' }]);
});
