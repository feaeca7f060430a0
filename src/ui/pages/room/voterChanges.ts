/** The menu entries that change a room's voters. Pure. */

import ArrowLeftRight from '@lucide/svelte/icons/arrow-left-right';
import Eye from '@lucide/svelte/icons/eye';
import Vote from '@lucide/svelte/icons/vote';
import type { MembershipCommand } from '../../../core/ports/command.ts';
import type { Member } from '../../../room/membership/admin.ts';
import type { MenuAction } from '../../base/design/menuItems.ts';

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
