/** The progress of a membership command, and the sentence that describes it. Pure. */

import { serverList, serverListTitle } from '../../../events/narration/index.ts';

export type ChangeStatus =
  /**
   * In these states, no `reconfig` request has been sent. `awaitingLeader` and `awaitingSession`
   * mean that the command is waiting. `noLeader` and `noSession` mean that it has given up.
   */
  | { readonly kind: 'awaitingLeader' | 'noLeader' | 'awaitingSession' | 'noSession' }
  | { readonly kind: 'awaitingSync' | 'notSynced'; readonly servers: readonly number[] }
  | { readonly kind: 'invalid'; readonly problem: string }
  /** The final state of a successful `join`, which sends no `reconfig` request. */
  | { readonly kind: 'joined'; readonly servers: readonly number[] }
  | { readonly kind: 'sent' | 'unknown' | 'committed' }
  | { readonly kind: 'refused'; readonly error: string };

const REFUSALS: Readonly<Record<string, string>> = {
  NewConfigNoQuorum:
    'The leader refused the change (NewConfigNoQuorum): fewer than a majority of the new voters follow it. Observers do not count.',
  ReconfigInProgress:
    'The leader refused the change (ReconfigInProgress): an earlier one is not committed yet.',
};

export function describeChange(status: ChangeStatus): string {
  switch (status.kind) {
    case 'awaitingLeader':
      return 'The change is waiting for a leader…';
    case 'awaitingSync':
      return `Waiting for ${serverList(status.servers)} to sync with the leader…`;
    case 'awaitingSession':
      return 'Connecting to the leader to send the change…';
    case 'sent':
      return 'The reconfig request was sent…';
    case 'noLeader':
      return 'The members did not change: there is no leader. A reconfig needs a quorum.';
    case 'notSynced':
      return `The members did not change: ${serverList(status.servers)} could not sync with the leader.`;
    case 'noSession':
      return 'The members did not change: the leader could not open a session for the request.';
    case 'invalid':
      return `The members did not change: ${status.problem}`;
    case 'joined':
      return status.servers.length === 1
        ? `${serverListTitle(status.servers)} follows the leader without a vote.`
        : `${serverListTitle(status.servers)} follow the leader without a vote.`;
    case 'unknown':
      return 'The reconfig request got no reply. The change may or may not be committed.';
    case 'refused':
      return REFUSALS[status.error] ?? `The leader refused the change (${status.error}).`;
    case 'committed':
      return 'The change is committed.';
  }
}

const FAILURES: readonly ChangeStatus['kind'][] = [
  'noLeader',
  'notSynced',
  'noSession',
  'invalid',
  'unknown',
  'refused',
];

export const hasFailed = ({ kind }: ChangeStatus): boolean => FAILURES.includes(kind);
