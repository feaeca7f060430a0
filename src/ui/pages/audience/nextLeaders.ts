/** The candidates for the question of who will lead after the current leader. Pure. */

import type { Member, TabServerStatus } from '../../../room/membership/admin.ts';
import { majorityOf } from '../../../events/recording/index.ts';

export interface NextLeaders {
  readonly sids: readonly number[];
  /** Why the question cannot be asked now, or null. */
  readonly problem: string | null;
}

export function nextLeaders(
  { leader, serving }: Pick<TabServerStatus, 'leader' | 'serving'>,
  members: readonly Member[],
): NextLeaders {
  const voters = members.filter(({ kind }) => kind === 'participant');
  const sids = voters
    .filter(({ sid, presence }) => presence === 'here' && sid !== leader)
    .map(({ sid }) => Number(sid));
  if (!serving || leader === null) return { sids, problem: 'There is no leader yet.' };
  if (sids.length >= majorityOf(voters.length)) return { sids, problem: null };
  const problem =
    voters.length === 1
      ? 'This room has only one server that can lead. Open a room of three.'
      : 'Start another server first. Without the leader, too few servers would be left for an election.';
  return { sids, problem };
}
