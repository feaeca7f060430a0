/** A cluster view model driven by the test's events and clock. */

import { flushSync } from 'svelte';
import { vi } from 'vitest';
import type { Batch } from '../../../src/events/model/timeline/timeline.ts';
import { Membership } from '../../../src/events/recording/membership.ts';
import type { ProbeRecord } from '../../../src/core/ports/probe.ts';
import type { Member } from '../../../src/room/membership/admin.ts';
import { Seats } from '../../../src/ui/pages/room/seats.ts';
import { ClusterState } from '../../../src/ui/state/clusterState.svelte.ts';
import { sid } from '../../../src/core/wire/ids.ts';
import { drawn } from './shown.svelte.ts';

const DRAW_TIMEOUT_MS = 5_000;

export class FakeStage {
  /** On the events' clock. */
  nowMs = 0;
  /** Whether the views have asked for the messages of other watch-only guests. */
  readonly cluster: ClusterState;
  readonly #seats = new Seats(sid(1));
  #listener: ((batch: Batch) => void) | null = null;

  constructor(voterCount: number) {
    this.cluster = new ClusterState(1, Membership.ofCount(voterCount), () => this.nowMs);
  }

  static async listening(voterCount = 3): Promise<FakeStage> {
    const fake = new FakeStage(voterCount);
    fake.cluster.listen(
      Promise.resolve({
        listen: (listener) => {
          fake.#listener = listener;
          return () => undefined;
        },
        watch: () => undefined,
      }),
    );
    await Promise.resolve();
    return fake;
  }

  /** Sets the room's members and this page's links to them. */
  async setMembers(members: readonly Member[]): Promise<void> {
    const { batch } = this.#seats.changes(members, this.nowMs);
    if (batch !== null) this.cluster.addEvents(batch);
    const links = members.flatMap(({ sid: peer, link }): readonly ProbeRecord[] => {
      if (link === null) return [];
      const event = { topic: 'room', type: 'link', peer, ...link, reason: '' } as const;
      const timeMs = this.nowMs;
      return [{ sid: sid(1), timeMs, wallTimeMs: timeMs, sequence: 1, event }];
    });
    this.cluster.addEvents({ sid: sid(1), records: links, missedCount: 0 });
    await drawn();
    flushSync();
  }

  /** Adds these events and waits until they are drawn. */
  async addEvents(records: readonly ProbeRecord[]): Promise<void> {
    const { version } = this.cluster;
    this.#listener?.({ sid: sid(1), records, missedCount: 0 });
    await drawn();
    // The frame budget may have deferred the drawing.
    await vi.waitUntil(() => this.cluster.version > version, { timeout: DRAW_TIMEOUT_MS });
    flushSync();
  }
}
