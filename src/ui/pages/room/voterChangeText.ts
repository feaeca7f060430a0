/** The title of the dialog for a change of a room's voters, and what the change does. Pure. */

import type { MembershipCommand } from '../../../core/ports/command.ts';
import type { OwnedSeat } from '../../snapshot/seatOwners.ts';

export function describeCommand(
  { verb, members: [first, second] }: MembershipCommand,
  seats: readonly Pick<OwnedSeat, 'sid' | 'isAbsent'>[],
): {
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
        effect: seats.some(({ sid, isAbsent }) => sid === first && !isAbsent)
          ? `Server ${first} will be an observer. If it is the leader, another voter takes over.`
          : `If server ${first} comes back, it will be an observer.`,
      };
  }
}
