/** Names the request processors of Apache ZooKeeper that do the work of each step of a write. Pure. */

import type { ReplayStep } from './replay.ts';

const FIRST_PROCESSORS = {
  LEADING: 'LeaderRequestProcessor',
  FOLLOWING: 'FollowerRequestProcessor',
  OBSERVING: 'ObserverRequestProcessor',
} as const;

/**
 * Returns the step's processors in the order in which the write passes through them. Empty for a step that is not part
 * of a write.
 */
export function findProcessors({ kind, sids, servers }: ReplayStep): readonly string[] {
  const states = servers.filter(({ sid }) => sids.includes(sid)).map(({ state }) => state);
  switch (kind) {
    case 'request':
    case 'forward':
      return states.flatMap((state) =>
        state === null || state === 'LOOKING' ? [] : FIRST_PROCESSORS[state],
      );
    case 'propose':
      return ['PrepRequestProcessor', 'ProposalRequestProcessor'];
    case 'ack':
      return [
        'SyncRequestProcessor',
        ...(states.includes('LEADING') ? ['AckRequestProcessor'] : []),
        ...(states.includes('FOLLOWING') ? ['SendAckRequestProcessor'] : []),
      ];
    case 'commit':
      return ['CommitProcessor'];
    case 'apply':
      return ['CommitProcessor', 'FinalRequestProcessor'];
    case 'reply':
      return ['FinalRequestProcessor'];
    default:
      return [];
  }
}
