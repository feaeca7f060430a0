/** Goals about what clients observe. */

import type { EnsembleCommand } from '../../../../core/ports/command.ts';
import type { ProbeRecord } from '../../../../core/ports/probe.ts';
import type { Sid } from '../../../../core/wire/ids.ts';
import type { LabWorld } from '../../labWorld.ts';
import { isAcknowledged, isWrite, type RequestFates } from '../../requestFates.ts';
import { servingLeader } from '../../servingLeader.ts';
import type { Goal } from '../goal.ts';

/** The znode that the lab's page presents as the lock. */
const LOCK = '/lock';

/** Commands that stop Alice from writing. */
const STOPS_WRITING: readonly EnsembleCommand['verb'][] = ['rest', 'leave', 'freezeClient', 'load'];

/** A read misses a write that was acknowledged before the read was sent. */
export const staleRead: Goal = {
  missing: (_world, fates) =>
    fates.staleRead === null ? 'No read has missed a write that was acknowledged before it.' : null,
};

/** Every server crashes, yet every one of Alice's writes gets a reply. */
export class AllCrashOnce implements Goal {
  readonly #crashed = new Set<Sid>();
  #lastCrashMs = 0;
  /** The first such command is the challenge's own `load`. */
  #stopCount = 0;

  record({ event, timeMs }: ProbeRecord): void {
    if (event.topic !== 'room') return;
    if (event.type === 'presence' && event.state === 'crashed') {
      this.#crashed.add(event.peer);
      this.#lastCrashMs = timeMs;
    }
    const command = event.type === 'deed' ? event.parsed : undefined;
    if (command === undefined || !('client' in command) || command.client !== 'Alice') return;
    if (STOPS_WRITING.includes(command.verb)) this.#stopCount += 1;
  }

  missing({ ensemble }: LabWorld, fates: RequestFates): string | null {
    if (this.#stopCount > 1)
      return 'Alice was stopped from writing. Go back and let her keep writing.';
    if (fates.unansweredCounts.has('Alice'))
      return 'Alice got no answer to a write. Go back and choose another moment.';
    const left = ensemble.sids.filter((sid) => !this.#crashed.has(sid));
    if (left.length > 0) return `Still to crash: ${left.join(', ')}.`;
    if (!ensemble.sids.every((sid) => ensemble.serving(sid)))
      return 'Every server has crashed. Now get them all serving again.';
    const hasWritten = (fates.lastSuccessMs.get('Alice') ?? 0) > this.#lastCrashMs;
    return hasWritten ? null : 'Every server is back. Now wait for Alice’s next write.';
  }
}

/** A write is committed, but its client gets no reply. */
export const committedWithoutReply: Goal = {
  missing({ ensemble }, fates) {
    const kinds = new Set(fates.unansweredWrites.map((write) => fates.fateOf(write).kind));
    if (kinds.has('committed')) return null;
    if (fates.unansweredCounts.size === 0) {
      return [...fates.pending].some(isWrite)
        ? 'A write is waiting for its reply, which may still arrive.'
        : 'Every write was answered.';
    }
    if (kinds.has('open')) {
      return servingLeader(ensemble) === null
        ? 'A write got no reply. The next leader determines whether it was committed.'
        : 'A write got no reply, and is not committed yet.';
    }
    return kinds.has('refused')
      ? 'A write got no reply, but the leader refused it, so it changed nothing.'
      : 'A write got no reply, but it was not committed.';
  },
};

/** Two clients have acquired the lock, and neither knows that it has lost it. */
export class TwoLockOwners implements Goal {
  readonly #leftMs = new Map<string, number>();

  record({ event, timeMs }: ProbeRecord): void {
    if (event.type === 'deed' && event.parsed?.verb === 'leave')
      this.#leftMs.set(event.parsed.client, timeMs);
  }

  missing(_world: LabWorld, fates: RequestFates): string | null {
    const writes = fates.writesTo(LOCK).filter(isAcknowledged);
    // A delete releases the lock deliberately, so the earlier owners no longer count.
    const held = writes
      .slice(writes.findLastIndex(({ request }) => request.op === 'delete') + 1)
      .filter(
        ({ request, txn, client, sessionId, sentMs }) =>
          request.op === 'create' &&
          txn.path === LOCK &&
          !fates.expiredSessions.has(sessionId) &&
          (this.#leftMs.get(client) ?? -1) < sentMs,
      );
    const [one, other] = new Set(held.map(({ client }) => client));
    if (one === undefined) return 'No client believes that it holds the lock.';
    return other === undefined ? `Only one client believes that it holds the lock: ${one}.` : null;
  }
}
