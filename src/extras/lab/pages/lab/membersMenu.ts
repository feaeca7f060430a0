/** The "Members" submenu of a server in the lab. */

import Network from '@lucide/svelte/icons/network';
import { Membership } from '../../../../events/recording/index.ts';
import type { ServerView } from '../../../../events/model/index.ts';
import { MAX_SERVER_ID } from '../../membership/serverIds.ts';
import type { MenuAction, Submenu } from '../../../../ui/base/design/menuItems.ts';

interface MembersMenuInput {
  readonly server: ServerView;
  readonly servers: readonly ServerView[];
  /** The id that a new server would get. */
  readonly nextId: number;
  readonly execute: (command: string) => void;
}

export function membersMenu({ server, servers, nextId, execute }: MembersMenuInput): Submenu {
  const { sid, standing } = server;
  const item = (command: string, label: string, description: string): MenuAction => ({
    label,
    description,
    testid: `members-${command.replace(/ .*/, '')}`,
    onselect: () => execute(command),
  });
  const voters = new Membership(servers.filter(isVoter).map((each) => each.sid));
  const isMember = standing === 'voter' || standing === 'observer';
  const isLastVoter = standing === 'voter' && voters.voterCount === 1;
  const survivors = servers
    .filter((each) => each.sid === sid || (isVoter(each) && each.presence === 'here'))
    .map((each) => each.sid);
  const needsRecovery = isMember && !voters.isQuorum(survivors);
  const items = [
    {
      ...item(`add ${nextId}`, 'Add a new server', `Server ${nextId} syncs, and then gets a vote`),
      testid: 'members-new',
      isDisabled: nextId > MAX_SERVER_ID,
    },
    standing === 'observer' &&
      item(`promote ${sid}`, 'Make it a voter', 'It counts for the quorum'),
    !isMember && item(`add ${sid}`, 'Make it a voter', 'It syncs, and then gets a vote'),
    standing === 'voter' &&
      !isLastVoter &&
      item(`demote ${sid}`, 'Make it an observer', 'It keeps the data, but has no vote'),
    isMember && !isLastVoter && item(`remove ${sid}`, 'Remove it', 'It leaves and shuts down'),
    needsRecovery && {
      ...item(
        `recover ${survivors.join(' ')}`,
        'Recover without the failed servers',
        'Can lose acknowledged writes',
      ),
      isDanger: true,
    },
  ];
  return {
    label: 'Members',
    icon: Network,
    testid: 'members-menu',
    items: items.filter((each) => each !== false),
  };
}

const isVoter = ({ standing }: ServerView): boolean => standing === 'voter';
