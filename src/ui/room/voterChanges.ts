/** The menu entries that change a room's voters, and the texts of their confirmation. Pure. */

import ArrowLeftRight from '@lucide/svelte/icons/arrow-left-right';
import Eye from '@lucide/svelte/icons/eye';
import Vote from '@lucide/svelte/icons/vote';
import type { MembershipCommand } from '../../core/ports/command.ts';
import type { Member } from '../../room/membership/admin.ts';
import type { VoterChangePreview } from '../../room/membership/voterChange.ts';
import type { MenuAction } from '../design/menuItems.ts';

/** `ask` opens the confirmation. */
export function voterMenu(
  sid: number,
  members: readonly Member[],
  ask: (command: MembershipCommand) => void,
): readonly MenuAction[] {
  const member = members.find((each) => Number(each.sid) === sid);
  if (member === undefined) return [];
  const item = (
    label: string,
    icon: MenuAction['icon'],
    command: MembershipCommand,
  ): MenuAction => ({
    label,
    icon,
    testid: `voters-${command.verb}`,
    onselect: () => ask(command),
  });
  if (member.kind === 'observer') {
    return [item('Make it a voter…', Vote, { verb: 'promote', members: [sid] })];
  }
  if (members.filter(({ kind }) => kind === 'participant').length === 1) return [];
  if (member.presence === 'here') {
    return [item('Make it an observer…', Eye, { verb: 'demote', members: [sid] })];
  }
  const remove = item('Remove from the voters…', Eye, { verb: 'remove', members: [sid] });
  const observers = members.filter(({ kind, serving }) => kind === 'observer' && serving);
  const successor = observers.find(({ mayVote }) => mayVote !== false);
  if (successor === undefined) return [remove];
  const command = { verb: 'replace', members: [sid, Number(successor.sid)] } as const;
  return [item(`Replace with server ${successor.sid}…`, ArrowLeftRight, command), remove];
}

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
          'It will keep copying the data and serving clients, and you can then close its tab.',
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
      : 'This reduces fault tolerance. The room will survive fewer failures than it does now.';
  }
  if (after.voters.length - after.quorumSize < before.voters.length - before.quorumSize) {
    return 'This reduces fault tolerance. With all voters running, the room will survive fewer failures than with the current ones.';
  }
  if (after.voters.length <= before.voters.length || after.voters.length % 2 === 1) return null;
  return after.voters.length === 2
    ? 'This reduces fault tolerance. With two voters, the room stops serving if either one fails. Add a third next.'
    : 'The quorum grows too, so an even number of voters survives no more failures. Add one more next.';
}
