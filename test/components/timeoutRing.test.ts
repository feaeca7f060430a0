/** A timeout says what it leads to, and is red only near its end. */

import { expect, test } from 'vitest';
import { page } from 'vitest/browser';
import RoleBadge from '../../src/ui/base/design/RoleBadge.svelte';
import TimeoutRing from '../../src/ui/base/design/TimeoutRing.svelte';
import { show } from './harness/shown.svelte.ts';

test('a ring turns red only in the last third of its time', async () => {
  const props = {
    endsAtMs: 18_000,
    timeoutMs: 20_000,
    now: () => 0,
    label: 'Waiting',
    caption: 'steps down in',
  };
  const { host, change } = show(TimeoutRing, props);
  const ring = page.getByRole('timer');
  const hasPlainColour = (): boolean =>
    getComputedStyle(ring.element()).color === getComputedStyle(host).color;
  await expect.element(ring).toMatchTextContent('steps down in 18 s');
  expect(hasPlainColour()).toBe(true);
  change({ endsAtMs: 6_000 });
  expect(hasPlainColour()).toBe(false);
});

test('a follower gets its tick only once it serves', () => {
  const { host, change } = show(RoleBadge, {
    state: 'FOLLOWING' as const,
    isJoining: true as boolean,
  });
  expect(host.querySelector('.lucide-check')).toBeNull();
  change({ isJoining: false });
  expect(host.querySelector('.lucide-check')).not.toBeNull();
});
