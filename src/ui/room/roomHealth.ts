/** Whether this tab's server can serve clients and, if not, what would restore a quorum. Pure. */

import type { Member, TabServerStatus } from '../../room/membership/admin.ts';
import { majorityOf } from '../../events/membership.ts';
import { SUSPECT_ZXID, type Sid } from '../../core/wire/ids.ts';

type QuorumRemedy =
  /** Another tab of this browser would become a voter. */
  | { readonly kind: 'openTab' }
  /** The tabs of these voters are open, but their servers are stopped or frozen. */
  | { readonly kind: 'resume'; readonly sids: readonly Sid[] }
  /** Seats are free, but this tab's link may not vote. */
  | { readonly kind: 'askHost' };

/** `kind` is published as `data-standing` (docs/api.md). */
export type RoomHealth =
  | { readonly kind: 'serving' }
  | { readonly kind: 'electing' }
  | {
      readonly kind: 'lostQuorum';
      readonly upCount: number;
      readonly missingCount: number;
      readonly remedy: QuorumRemedy;
    }
  /** Another tab of this browser would not help, since it would not have the data of these servers. */
  | { readonly kind: 'lostData'; readonly upCount: number; readonly sids: readonly Sid[] }
  | {
      readonly kind: 'stopped';
      readonly reason: string;
      /** If this server's data was deleted: whether the voters of other browsers can still form a quorum. */
      readonly deletedData: 'recoverable' | 'lost' | null;
    };

/** `mayVote`: whether this tab's link can take a voter's seat. */
export function assessHealth(
  status: TabServerStatus,
  members: readonly Member[],
  mayVote: boolean,
): RoomHealth {
  const voters = members.filter(({ kind }) => kind === 'participant');
  const quorumCount = majorityOf(voters.length);
  if (status.stopped !== null) {
    const isDeleted = members.some(({ isSelf, disk }) => isSelf && disk === 'elsewhere');
    const outlook = voters.filter(survivesDeletion).length >= quorumCount ? 'recoverable' : 'lost';
    return { kind: 'stopped', reason: status.stopped, deletedData: isDeleted ? outlook : null };
  }
  if (status.serving) return { kind: 'serving' };
  const missing = voters.filter((voter) => !isVoting(voter));
  const upCount = voters.length - missing.length;
  const missingCount = quorumCount - upCount;
  if (missingCount <= 0) return { kind: 'electing' };
  const remedy = findRemedy(missing, missingCount, mayVote);
  if (remedy !== null) return { kind: 'lostQuorum', upCount, missingCount, remedy };
  const lost = missing.filter((voter) => !isAvailable(voter) && !isStalled(voter));
  return { kind: 'lostData', upCount, sids: lost.map(({ sid }) => sid) };
}

function findRemedy(
  missing: readonly Member[],
  missingCount: number,
  mayVote: boolean,
): QuorumRemedy | null {
  const availableCount = missing.filter(isAvailable).length;
  const sids = missing.filter(isStalled).map(({ sid }) => sid);
  if (availableCount + sids.length < missingCount) return null;
  if (mayVote && availableCount >= missingCount) return { kind: 'openTab' };
  return sids.length > 0 ? { kind: 'resume', sids } : { kind: 'askHost' };
}

const isVoting = ({ presence, state, zxid }: Member): boolean =>
  presence === 'here' && state !== null && zxid !== SUSPECT_ZXID;

/** A frozen tab of this browser still holds its seat's lock, so a new tab cannot replace it. */
const isStalled = ({ presence, state, disk }: Member): boolean =>
  presence === 'here' ? state === null : presence === 'silent' && disk === 'here';

/** Whether a new tab of this browser could take the seat. */
const isAvailable = ({ presence, disk }: Member): boolean =>
  presence !== 'here' && presence !== 'silent' && disk !== 'elsewhere';

/** Clearing site data deletes every disk of this browser, including those whose servers have not noticed yet. */
const survivesDeletion = ({ isSelf, disk, zxid }: Member): boolean =>
  !isSelf && disk !== 'here' && zxid !== SUSPECT_ZXID;
