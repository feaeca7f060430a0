/** Elections replay by themselves on request, but not while somebody types. */

import type { Component } from 'svelte';
import { expect, onTestFinished, test, vi } from 'vitest';
import { autoplayElections, autoplayMenuItem } from '../../src/ui/views/replay/autoplay.svelte.ts';
import type { ClusterState } from '../../src/ui/state/clusterState.svelte.ts';
import { show } from './harness/shown.svelte.ts';

test.each([
  ['', 1, false],
  ['create /hel', 0, false],
  ['', 0, true],
])(
  'with "%s" in the focused field, %i replay opens (slow motion: %s)',
  (typed, count, isSlowed) => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    const toggle = (autoplayMenuItem as { onselect(): void }).onselect;
    toggle();
    onTestFinished(() => {
      toggle();
      vi.useRealTimers();
    });
    const open = vi.fn();
    const replays = { election: { fromMs: 2 }, open };
    const cluster = {
      replays,
      snapshot: { room: { isSlowed } },
      playhead: { isLive: true },
      liveMs: 1,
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
  },
);
