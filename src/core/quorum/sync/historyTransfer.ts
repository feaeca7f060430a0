/**
 * Streams a DIFF or SNAP to a learner in slices, so that it does not block the event loop. Packets
 * that the leader sends meanwhile are queued behind it. `syncPlanner` decides what to send.
 */

import { unreachable } from '../../base/assert.ts';
import type { CommittedProposal, SnapshotStream } from '../../storage/zkDatabase.ts';
import { PacketType, type QuorumPacket } from '../../wire/quorumPackets.ts';
import type { LearnerMaster } from '../leader/learnerMaster.ts';
import type { QuorumStream } from '../quorumStream.ts';
import { encodeSnapshotSignature } from './snapshotTail.ts';
import type { SyncPlan } from './syncPlanner.ts';

/**
 * Limits for one slice of a DIFF, a millisecond or two of work. Each proposal is sent with its
 * COMMIT.
 */
const SLICE_PROPOSALS_COUNT = 500;
const SLICE_BYTES = 1024 * 1024;

/** The part that is still to be sent. */
type History =
  | { readonly kind: 'proposals'; readonly proposals: readonly CommittedProposal[]; next: number }
  | { readonly kind: 'snapshot'; readonly snapshot: SnapshotStream };

export interface TransferEvents {
  /** Called when the transfer is complete, with the packets that were queued behind it. */
  sent(queued: readonly QuorumPacket[]): void;
  /** Never called synchronously from `queue`. */
  failed(reason: string): void;
}

export class HistoryTransfer {
  readonly #master: LearnerMaster;
  readonly #stream: QuorumStream;
  readonly #events: TransferEvents;
  readonly #history: History;
  readonly #queued: QuorumPacket[] = [];
  #queuedBytes = 0;
  /** Whether the next slice is waiting for the send buffer to drain. */
  #awaitingDrain = false;
  #isDone = false;

  /** Sends the DIFF, TRUNC or SNAP packet. Call `sendNext` to send the contents. */
  constructor(master: LearnerMaster, stream: QuorumStream, plan: SyncPlan, events: TransferEvents) {
    this.#master = master;
    this.#stream = stream;
    this.#events = events;
    if (plan.sync === 'SNAP') {
      const snapshot = master.db.beginSnapshotStream();
      this.#history = { kind: 'snapshot', snapshot };
      stream.send(PacketType.SNAP, snapshot.zxid, null);
    } else {
      this.#history = { kind: 'proposals', proposals: plan.proposals, next: 0 };
      stream.send(plan.sync === 'DIFF' ? PacketType.DIFF : PacketType.TRUNC, plan.opZxid, null);
    }
  }

  get queuedCount(): number {
    return this.#queued.length;
  }

  queue(packet: QuorumPacket): void {
    this.#queued.push(packet);
    this.#queuedBytes += packet.data?.length ?? 0;
    const limitBytes = this.#stream.maxWaitingBytes;
    if (this.#queuedBytes > limitBytes) {
      this.#master.clock.soon(() => {
        this.#events.failed(`more than ${limitBytes} bytes are queued behind its DIFF or SNAP`);
      });
    }
  }

  /** Resumes the transfer after the send buffer has drained. */
  drained(): void {
    if (!this.#awaitingDrain) return;
    this.#awaitingDrain = false;
    this.sendNext();
  }

  /** Aborts the transfer because the learner has disconnected. */
  abandon(): void {
    this.#isDone = true;
    if (this.#history.kind === 'snapshot') this.#history.snapshot.end();
  }

  /** Sends a slice and schedules the next, pausing while the send buffer is full. */
  sendNext(): void {
    if (this.#isDone) return;
    if (this.#sendSlice()) this.#sendNextSoon();
    else this.#end();
  }

  /** Returns false after the last slice. */
  #sendSlice(): boolean {
    const history = this.#history;
    switch (history.kind) {
      case 'snapshot': {
        const slice = history.snapshot.next();
        this.#stream.sendRaw(slice ?? encodeSnapshotSignature());
        return slice !== null;
      }
      case 'proposals': {
        const slice = sliceOf(history.proposals, history.next);
        history.next += slice.length;
        this.#master.batch.run(() => {
          for (const { zxid, bytes } of slice) {
            this.#stream.send(PacketType.PROPOSAL, zxid, bytes);
            this.#stream.send(PacketType.COMMIT, zxid, null);
          }
        });
        return history.next < history.proposals.length;
      }
      default:
        return unreachable(history);
    }
  }

  /**
   * Checks for back-pressure in a later event, because this slice may still be in an unflushed
   * batch.
   */
  #sendNextSoon(): void {
    this.#master.clock.soon(() => {
      if (this.#stream.isFull) this.#awaitingDrain = true;
      else this.sendNext();
    });
  }

  #end(): void {
    this.#isDone = true;
    this.#events.sent(this.#queued);
  }
}

function sliceOf(
  proposals: readonly CommittedProposal[],
  from: number,
): readonly CommittedProposal[] {
  let end = from;
  let sizeBytes = 0;
  while (end < proposals.length && end < from + SLICE_PROPOSALS_COUNT && sizeBytes < SLICE_BYTES) {
    sizeBytes += proposals[end]?.bytes.length ?? 0;
    end += 1;
  }
  return proposals.slice(from, end);
}
