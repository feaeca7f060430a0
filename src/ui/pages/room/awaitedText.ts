/** Says whom a room without a quorum is waiting for. Pure. */

import { majorityOf } from '../../../events/recording/index.ts';
import { serverList } from '../../../events/narration/index.ts';
import type { RoomHealth } from '../../snapshot/roomHealth.ts';
import { spellNumber } from '../../views/headline/healthMessage.ts';

type Shortage = Pick<Extract<RoomHealth, { kind: 'lostData' }>, 'sids' | 'upCount' | 'nextVoters'>;

export function describeAwaited(
  { sids, upCount, nextVoters }: Shortage,
  voterCount: number,
): string {
  const count = majorityOf(voterCount) - upCount;
  // During a change of voters, it matters which servers return, so name them all.
  if (nextVoters !== undefined || count < 1 || count >= sids.length)
    return `Waiting for ${serverList(sids)}.`;
  return count === 1
    ? `Waiting for server ${sids.slice(0, -1).join(', ')} or ${sids.at(-1)}.`
    : `Waiting for ${spellNumber(count)} of ${serverList(sids)}.`;
}
