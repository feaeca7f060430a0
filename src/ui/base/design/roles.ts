/** How each server state is shown. The icon and the label repeat what the colour says. */

import Check from '@lucide/svelte/icons/check';
import Eye from '@lucide/svelte/icons/eye';
import Hourglass from '@lucide/svelte/icons/hourglass';
import Search from '@lucide/svelte/icons/search';
import Star from '@lucide/svelte/icons/star';
import type { ServerState } from '../../../core/wire/serverStates.ts';
import type { Halt } from '../../../events/recording/index.ts';
import type { Icon } from './icon.ts';

interface Role {
  readonly label: string;
  readonly icon: Icon;
  /** A custom property. Each has a variant for backgrounds, ending in `-soft`. */
  readonly color: string;
}

export const ROLES: Readonly<Record<ServerState, Role>> = {
  LEADING: { label: 'Leader', icon: Star, color: '--leader' },
  FOLLOWING: { label: 'Follower', icon: Check, color: '--follower' },
  OBSERVING: { label: 'Observer', icon: Eye, color: '--observer' },
  LOOKING: { label: 'Looking', icon: Search, color: '--looking' },
};

/**
 * A follower's green tick says that all is well, so a follower that is not serving yet keeps the
 * election's colour.
 */
export const findRole = (state: ServerState, isJoining = false): Role =>
  state === 'FOLLOWING' && isJoining
    ? { ...ROLES.FOLLOWING, icon: Hourglass, color: ROLES.LOOKING.color }
    : ROLES[state];

export const HALT_LABELS: Readonly<Record<Halt, string>> = {
  frozen: 'Frozen',
  stopped: 'Stopped',
  crashed: 'Crashed',
  poweredOff: 'No power',
  wiped: 'Stopped',
};
