/** Who may lead once the leader's tab is closed. Pure. */

import type { Member, TabServerStatus } from '../../room/membership/admin.ts';
import { majorityOf } from '../../events/membership.ts';

export interface NextLeaders {
  readonly sids: readonly number[];
  /** Why it makes no sense to ask now, in a sentence for the speaker; null: it does. */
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
  if (!serving || leader === null) return { sids, problem: 'No server leads yet.' };
  if (sids.length >= majorityOf(voters.length)) return { sids, problem: null };
  const problem =
    voters.length === 1
      ? 'This room has one server, so nobody can lead after it. Open a room of three.'
      : 'Open another tab of this room first. Without the leader’s tab, too few would be left to elect anybody.';
  return { sids, problem };
}
