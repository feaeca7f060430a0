/** Remembers which writes of an ensemble's clients got a reply, and which may be a retry, for the report of a failed test. */

import { createHash } from 'node:crypto';
import type { SessionId, Zxid } from '../../core/wire/ids.ts';
import { readWriteRequest } from './writeRequests.ts';

/** At least as many as a film has transactions. */
const MAX_ANSWERED_COUNT = 60_000;
const MAX_UNANSWERED_COUNT = 1_000;
/** A retry is among the first writes of a connection. Comparing all of them would slow a test down. */
const MAX_COMPARED_COUNT = 1_000;
const XID_BYTES = 4;

/** A write that was sent, but whose reply has not reached its client. */
export interface UnansweredWrite {
  readonly session: SessionId;
  readonly paths: readonly string[];
  /** False while its connection is open. */
  readonly isLost: boolean;
  /** The later write with the same request, from that session or a newer one. */
  readonly repeatedBy?: Zxid;
}

export interface Replies {
  readonly answered: readonly Zxid[];
  /** Whether the oldest of those were forgotten. */
  readonly isTrimmed: boolean;
  readonly unanswered: readonly UnansweredWrite[];
}

interface LostWrite extends UnansweredWrite {
  readonly hash: string;
  repeatedBy?: Zxid;
}

/** The writes of one connection that wait for their replies, by xid. */
export type PendingWrites = Map<number, Uint8Array>;

export class ReplyLog {
  readonly #open = new Map<SessionId, PendingWrites>();
  #answered: Zxid[] = [];
  #lost: readonly LostWrite[] = [];

  /** Returns the function to call for each write whose reply passes on this connection. */
  connected(
    session: SessionId,
    isNew: boolean,
    pending: PendingWrites,
  ): (request: Uint8Array, zxid: Zxid) => void {
    // The client has given up its previous connection, even if that is not closed yet.
    const previous = this.#open.get(session);
    if (previous !== undefined) this.disconnected(session, previous);
    this.#open.set(session, pending);
    const originals = this.#lost.filter(
      (write) => write.repeatedBy === undefined && (isNew || write.session === session),
    );
    let leftCount = originals.length === 0 ? 0 : MAX_COMPARED_COUNT;
    return (request, zxid) => {
      if (this.#answered.push(zxid) > 2 * MAX_ANSWERED_COUNT)
        this.#answered = this.#answered.slice(-MAX_ANSWERED_COUNT);
      if (leftCount === 0) return;
      leftCount--;
      const hash = hashOf(request);
      const original = originals.find((each) => each.hash === hash && !('repeatedBy' in each));
      if (original !== undefined) original.repeatedBy = zxid;
    };
  }

  disconnected(session: SessionId, pending: PendingWrites): void {
    if (this.#open.get(session) !== pending) return;
    this.#open.delete(session);
    const lost = listOldest(pending).map((request) => ({
      ...describeRequest(session, request, true),
      hash: hashOf(request),
    }));
    this.#lost = [...this.#lost, ...lost].slice(-MAX_UNANSWERED_COUNT);
  }

  /** What is known now. Later replies do not change it. */
  snapshot(): Replies {
    const waiting = [...this.#open].flatMap(([session, pending]) =>
      listOldest(pending).map((request) => describeRequest(session, request, false)),
    );
    return {
      answered: this.#answered.slice(),
      isTrimmed: this.#answered.length >= MAX_ANSWERED_COUNT,
      unanswered: [...this.#lost.map((write) => ({ ...write })), ...waiting],
    };
  }
}

/** These are the most likely to have been applied. */
const listOldest = (pending: PendingWrites): readonly Uint8Array[] =>
  [...pending.values()].slice(0, MAX_UNANSWERED_COUNT);

const describeRequest = (
  session: SessionId,
  request: Uint8Array,
  isLost: boolean,
): UnansweredWrite => ({ session, paths: readWriteRequest(request).paths, isLost });

const hashOf = (request: Uint8Array): string =>
  createHash('sha256').update(request.subarray(XID_BYTES)).digest('base64');
