/** The rows of a server's details that describe its role. Pure. */

import type { ZabState } from '../../../core/ports/probe.ts';
import type { RoleFacts, ServerView } from '../../../events/model/index.ts';
import { serverListTitle, slowedSuffix } from '../../../events/narration/index.ts';

export interface RoleRow {
  readonly label: string;
  readonly text: string;
}

const PHASES: Readonly<Record<ZabState, string>> = {
  ELECTION: 'Election: choosing a leader',
  DISCOVERY: 'Discovery: agreeing on an epoch',
  SYNCHRONIZATION: 'Synchronization: matching the logs',
  BROADCAST: 'Broadcast: replicating writes',
};

const SYNC_KINDS: Readonly<Record<NonNullable<RoleFacts['sync']>['kind'], string>> = {
  DIFF: 'DIFF: only what it was missing',
  TRUNC: 'TRUNC: its log was cut back',
  SNAP: 'SNAP: a full snapshot',
};

/** Leaves out whatever the events up to the shown moment do not say. */
export function roleRows({ state, picture }: ServerView): readonly RoleRow[] {
  // Show nothing if the events describe another role. A seat's report can be ahead of the server's
  // events.
  if (state === null || picture?.state !== state) return [];
  const phase = state === 'LOOKING' ? 'ELECTION' : picture.zab;
  const rows = phase === null ? [] : [{ label: 'Phase', text: PHASES[phase] }];
  if (state === 'LOOKING' || picture.role === null) return rows;
  const { learners, sync, electionMs, wasSlowed = false } = picture.role;
  const connected = (isObserver: boolean): readonly number[] => [
    ...new Set(learners.filter((each) => each.isObserver === isObserver).map(({ sid }) => sid)),
  ];
  const [followers, observers] = [connected(false), connected(true)];
  if (state === 'LEADING') {
    const text = followers.length === 0 ? 'None connected' : serverListTitle(followers);
    rows.push({ label: 'Followers', text });
  }
  if (sync !== null) {
    const label = state === 'OBSERVING' ? 'Gets writes from' : 'Leader';
    rows.push({ label, text: serverListTitle([sync.from]) });
  }
  if (observers.length > 0) rows.push({ label: 'Observers', text: serverListTitle(observers) });
  if (sync !== null) rows.push({ label: 'Catch-up', text: SYNC_KINDS[sync.kind] });
  if (electionMs !== null && state !== 'OBSERVING') {
    rows.push({
      label: 'Voting ended',
      text: `${Math.round(electionMs).toLocaleString('en')} ms after its first vote${slowedSuffix(wasSlowed)}`,
    });
  }
  return rows;
}
