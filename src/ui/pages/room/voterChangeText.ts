/** What the dialog says before a change of a room's voters. Pure. */

import type { MembershipCommand } from '../../../core/ports/command.ts';
import { counted } from '../../../events/text/sentence.ts';
import type { VoterChangePreview } from '../../../room/membership/seats/voterChange.ts';

export function describeCommand({ verb, members: [first, second] }: MembershipCommand): {
  readonly title: string;
  readonly effect: string;
} {
  switch (verb) {
    case 'add':
    case 'promote':
      return {
        title: `Make server ${first} a voter?`,
        effect: 'It will count towards the quorum and can become the leader.',
      };
    case 'demote':
      return {
        title: `Make server ${first} an observer?`,
        effect:
          'It will keep serving clients without a vote, and you can then close it. If it is the leader, another voter takes over.',
      };
    case 'remove':
      return {
        title: `Remove server ${first} from the voters?`,
        effect: 'If it comes back, it will be an observer.',
      };
    case 'replace':
      return {
        title: `Replace server ${first} with server ${second}?`,
        effect: `If server ${first} comes back, it will be an observer.`,
      };
  }
}

/** Returns a warning if the room will survive fewer failures, a note if a new voter gains nothing, or else null. */
export function describeRisk({ before, after }: VoterChangePreview): string | null {
  if (after.spareCount < before.spareCount) {
    return after.spareCount === 0
      ? 'This reduces fault tolerance. If any running voter then fails, the room stops serving.'
      : `This reduces fault tolerance. The room will survive ${counted(after.spareCount, 'failure')} instead of ${before.spareCount}.`;
  }
  if (after.voters.length - after.quorumSize < before.voters.length - before.quorumSize) {
    return 'This reduces fault tolerance. With all voters running, the room will survive fewer failures than with the current ones.';
  }
  if (after.voters.length <= before.voters.length || after.voters.length % 2 === 1) return null;
  return after.voters.length === 2
    ? 'This reduces fault tolerance. With two voters, the room stops serving if either one fails. Add a third next.'
    : `${after.voters.length} voters survive no more failures than ${after.voters.length - 1}, because the quorum grows too. Add one more next.`;
}
