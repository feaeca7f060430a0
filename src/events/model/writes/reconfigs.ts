/** Remembers what each reconfiguration changed, and which transactions were steps of one promotion. Pure. */

import type { ProbeRecord } from '../../../core/ports/probe.ts';
import type { SessionId, Zxid } from '../../../core/wire/ids.ts';
import { OpCode } from '../../../core/wire/opCodes.ts';
import { Membership } from '../../recording/membership.ts';
import type { UndoLog } from '../timeline/undoLog.ts';
import { forgetOldTxns } from './oldTxns.ts';

/** The servers whose place in the membership a reconfiguration changes. */
export interface MemberChange {
  /** The servers that become voters. */
  readonly promoted: readonly number[];
  /** The servers that stop being voters, whether or not they stay as observers. */
  readonly demoted: readonly number[];
  /** The observers that were not members before. */
  readonly newObservers: readonly number[];
  /** The servers that are no longer members. */
  readonly removed: readonly number[];
  /** All voters afterwards. */
  readonly voters: readonly number[];
}

/**
 * A promotion in several steps. An observer acknowledges nothing, so the leader refuses to promote it if the new quorum
 * would need its ACK. A room then removes the observer, which reconnects as a follower without a vote, and retries the
 * promotion (`src/room/control/reconfigurer.ts`).
 */
export interface Detour {
  readonly refused: readonly Zxid[];
  readonly removal: Zxid;
  readonly removed: readonly number[];
  /** The zxid of the promotion, or null until it has been proposed. */
  readonly promotion: Zxid | null;
}

interface Request {
  readonly sessionId: SessionId;
  readonly isRefused: boolean;
}

/**
 * Maximum number of errors kept for sessions that have not reconfigured yet. A limit is needed because any client can
 * cause errors.
 */
const MAX_REQUEST_COUNT = 256;

export class Reconfigs {
  readonly #changes = new Map<Zxid, MemberChange>();
  /** The reconfigurations and errors of each session that has reconfigured a room. */
  readonly #sessions = new Map<SessionId, Map<Zxid, Request>>();
  readonly #recent = new Map<Zxid, Request>();
  readonly #undoLog: UndoLog | null;
  /** Detours are tracked only in a room. Elsewhere, the same steps are separate requests by a user. */
  #isRoom = false;

  constructor(undoLog: UndoLog | null) {
    this.#undoLog = undoLog;
  }

  /** Returns what the reconfiguration changed, or null if no server's report of its proposal is known. */
  findChange(zxid: Zxid): MemberChange | null {
    return this.#changes.get(zxid) ?? null;
  }

  /**
   * Returns the detour that includes this transaction. Returns null if there is none, or if the room gave up and
   * restored the observer.
   */
  findDetour(zxid: Zxid): Detour | null {
    const requests = [...this.#sessions.values()].find((each) => each.has(zxid)) ?? [];
    const steps = [...requests].sort(([one], [other]) => Number(one - other));
    const refused = steps.flatMap(([each, { isRefused }]) => (isRefused ? each : []));
    const [removal, promotion = null] = steps.flatMap(([each, { isRefused }]) =>
      isRefused ? [] : each,
    );
    if (removal === undefined) return null;
    const removed = this.findChange(removal)?.removed ?? [];
    if (removed.length === 0 || (refused.length === 0 && promotion === null)) return null;
    if (promotion !== null && this.findChange(promotion)?.promoted.length === 0) return null;
    return { refused, removal, removed, promotion };
  }

  forgetBefore(oldest: Zxid): void {
    forgetOldTxns(this.#changes, oldest);
    for (const [id, requests] of this.#sessions)
      if ([...requests.keys()].every((zxid) => zxid < oldest)) this.#sessions.delete(id);
  }

  read(record: ProbeRecord): void {
    const { event } = record;
    if (event.type === 'seat') this.#isRoom = true;
    else if (event.type === 'membership') {
      const active = Membership.reportedIn(event);
      if (!active?.next) return;
      this.#undoLog?.saveEntry(record, this.#changes, active.next.version);
      this.#changes.set(active.next.version, compareMembers(active, active.next));
    } else if (this.#isRoom && (event.type === 'proposed' || event.type === 'applied')) {
      const { zxid, sessionId, txnType } = event;
      if (txnType === OpCode.error || txnType === OpCode.reconfig)
        this.#readRequest(zxid, { sessionId, isRefused: txnType === OpCode.error });
    }
  }

  #readRequest(zxid: Zxid, request: Request): void {
    const { sessionId, isRefused } = request;
    if (!isRefused && !this.#sessions.has(sessionId)) {
      const earlier = [...this.#recent].filter(([, each]) => each.sessionId === sessionId);
      this.#sessions.set(sessionId, new Map(earlier));
    }
    (this.#sessions.get(sessionId) ?? this.#recent).set(zxid, request);
    const [oldest] = this.#recent.keys();
    if (oldest !== undefined && this.#recent.size > MAX_REQUEST_COUNT) this.#recent.delete(oldest);
  }
}

export function compareMembers(before: Membership, after: Membership): MemberChange {
  const listMembers = ({ voters, observers }: Membership): readonly number[] => [
    ...voters,
    ...(observers ?? []),
  ];
  return {
    promoted: after.voters.filter((sid) => !before.isVoter(sid)),
    demoted: before.voters.filter((sid) => !after.isVoter(sid)),
    newObservers: (after.observers ?? []).filter((sid) => !listMembers(before).includes(sid)),
    removed: listMembers(before).filter((sid) => !listMembers(after).includes(sid)),
    voters: after.voters,
  };
}
