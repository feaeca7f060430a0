/** Elections replay by themselves on request, but not while somebody types. */

import type { Component } from 'svelte';
import { expect, onTestFinished, test, vi } from 'vitest';
import { autoplayElections, autoplayMenuItem } from '../../src/ui/views/replay/autoplay.svelte.ts';
import type { ClusterState } from '../../src/ui/state/clusterState.svelte.ts';
import { show } from './harness/shown.svelte.ts';

/** The views load this long after the page has opened. */
const LOADED_MS = 1_000;

test.each([
  ['replays', { count: 1 }],
  ['replays if it began before the views had loaded', { count: 1, fromMs: LOADED_MS - 1 }],
  ['does not replay if it began before the page opened', { count: 0, fromMs: -1 }],
  ['does not replay while somebody types', { count: 0, typed: 'create /hel' }],
  ['does not replay in slow motion', { count: 0, isSlowed: true }],
])('an election %s', (_what, given) => {
  const { count, fromMs, typed, isSlowed } = {
    fromMs: LOADED_MS + 1,
    typed: '',
    isSlowed: false,
    ...given,
  };
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  const toggle = (autoplayMenuItem as { onselect(): void }).onselect;
  toggle();
  onTestFinished(() => {
    toggle();
    vi.useRealTimers();
  });
  const open = vi.fn();
  const replays = { election: { fromMs: performance.timeOrigin + fromMs }, open };
  const cluster = {
    replays,
    snapshot: { isSlowed },
    playhead: { isLive: true },
    liveMs: performance.timeOrigin + LOADED_MS,
  } as unknown as ClusterState;
  const autoplay = (): void =>
    autoplayElections(
      cluster,
      () => true,
      () => false,
    );
  const { host } = show(autoplay as unknown as Component, {});
  const field = host.appendChild(document.createElement('input'));
  field.value = typed;
  field.focus();
  vi.runOnlyPendingTimers();
  expect(open).toHaveBeenCalledTimes(count);
});
