/** The menu entry for a change of a room's voters. */

import ArrowLeftRight from '@lucide/svelte/icons/arrow-left-right';
import Eye from '@lucide/svelte/icons/eye';
import Vote from '@lucide/svelte/icons/vote';
import type { MembershipCommand } from '../../../core/ports/command.ts';
import type { MenuAction } from '../../base/design/menuItems.ts';

function describeEntry({ verb, members }: MembershipCommand): Pick<MenuAction, 'label' | 'icon'> {
  switch (verb) {
    case 'add':
    case 'promote':
      return { label: 'Make it a voter…', icon: Vote };
    case 'demote':
      return { label: 'Make it an observer…', icon: Eye };
    case 'remove':
      return { label: 'Remove from the voters…', icon: Eye };
    case 'replace':
      return { label: `Replace with server ${members[1]}…`, icon: ArrowLeftRight };
  }
}

/** `ask` opens the confirmation. */
export const toMenuEntry = (
  command: MembershipCommand,
  ask: (command: MembershipCommand) => void,
): MenuAction => ({
  ...describeEntry(command),
  testid: `voters-${command.verb}`,
  onselect: () => ask(command),
});
