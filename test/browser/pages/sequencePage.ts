/** A page with only the sequence view, fed any number of generated messages without servers. */

import { mount } from 'svelte';
import { type Batch, Timeline } from '../../../src/events/model/timeline/timeline.ts';
import { Membership } from '../../../src/events/recording/membership.ts';
import type { ProbeRecord } from '../../../src/core/ports/probe.ts';
import MessagesPanel from '../../../src/ui/views/messages/MessagesPanel.svelte';
import '../../../src/ui/app.css';
import { ClusterState } from '../../../src/ui/state/clusterState.svelte.ts';
import { sid, zxid } from '../../../src/core/wire/ids.ts';
import { PacketType } from '../../../src/core/wire/quorumPackets.ts';

const SERVER_COUNT = 5;
const BATCH_COUNT = 1_000;

/** The send or receive event of the nth message, from server 1 to one of the others. */
function endOf(index: number, type: 'sent' | 'received'): ProbeRecord {
  const other = sid(2 + (index % (SERVER_COUNT - 1)));
  const [self, peer] = type === 'sent' ? [sid(1), other] : [other, sid(1)];
  const timeMs = index + (type === 'sent' ? 0 : 0.4);
  const packetType = index % 2 === 0 ? PacketType.PROPOSAL : PacketType.COMMIT;
  const zxidOf = zxid((1n << 32n) + BigInt(index));
  const ends = { connection: 1, peer, offsetBytes: index, zxid: zxidOf, data: null, dataBytes: 0 };
  const event = { topic: 'packet', type, packetType, ...ends } as const;
  return { sid: self, timeMs, wallTimeMs: timeMs, sequence: index + 1, event };
}

function* batches(count: number): Generator<Batch> {
  for (let from = 0; from < count; from += BATCH_COUNT) {
    const numbers = Array.from({ length: BATCH_COUNT }, (_, at) => from + at);
    for (const type of ['sent', 'received'] as const) {
      const records = numbers.map((number) => endOf(number, type));
      yield { sid: sid(1), records, missedCount: 0 };
    }
  }
}

/** Returns how long it took to ingest the messages, in milliseconds. */
export async function showSequence(messageCount: number): Promise<number> {
  const membership = Membership.ofCount(SERVER_COUNT);
  const cluster = new ClusterState(1, membership, () => 0);
  // As large as a recording's.
  cluster.timeline = new Timeline({ self: 1, membership });
  let tookMs = 0;
  const heard = new Promise<void>((resolve) => {
    const listen = (listener: (batch: Batch) => void): (() => void) => {
      const all = [...batches(messageCount)];
      const startMs = performance.now();
      for (const batch of all) listener(batch);
      tookMs = performance.now() - startMs;
      resolve();
      return () => undefined;
    };
    cluster.listen(Promise.resolve({ listen, watch: () => undefined }));
  });
  await heard;
  Object.assign(document.body.style, { display: 'flex', height: '40rem' });
  mount(MessagesPanel, { target: document.body, props: { cluster } });
  return tookMs;
}
