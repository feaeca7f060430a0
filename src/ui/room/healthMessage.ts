/** What the page says while this tab's server cannot serve clients, and what it advises. Pure. */

import type { Sid } from '../../core/wire/ids.ts';
import { majorityOf } from '../../events/membership.ts';
import type { TabServerStatus } from '../../room/membership/admin.ts';
import type { HeadlineMessage } from '../explain/headlineMessage.ts';
import type { RoomHealth } from './roomHealth.ts';

export interface HealthMessage extends HeadlineMessage {
  /** The paragraph behind "Why?". */
  readonly why?: string;
  /** Only for a stopped server or lost data. Shown in a notice below the headline. */
  readonly trouble?: { readonly text: string; readonly action: 'start' | 'newRoom' | 'continue' };
}

type Health<Kind> = Extract<RoomHealth, { kind: Kind }>;
type Status = Pick<TabServerStatus, 'sid' | 'epoch' | 'servers' | 'readOnly'>;

const NUMBER_WORDS = ['zero', 'one', 'two', 'three', 'four', 'five', 'six', 'seven'];
export const spellNumber = (count: number): string => NUMBER_WORDS[count] ?? String(count);

export function describeHealth(health: RoomHealth, status: Status): HealthMessage | null {
  const message = describeProblem(health, status);
  // A server that has never had a leader keeps its greeting.
  if (message === null || status.readOnly !== true || status.epoch === 0n) return message;
  return {
    ...message,
    title: 'No quorum. This server is read-only.',
    why: `${explainQuorum(status.servers.length)} Read-only mode is the exception: this server answers reads from its own data, which may be stale.`,
  };
}

function describeProblem(health: RoomHealth, status: Status): HealthMessage | null {
  switch (health.kind) {
    case 'serving':
    case 'electing':
      return null;
    case 'lostQuorum':
      return describeMissingQuorum(health, status);
    case 'lostData':
      return {
        title: 'No quorum.',
        detail: describeUpCount(health.upCount, status.servers.length),
        tone: 'danger',
        why: explainQuorum(status.servers.length),
        trouble: {
          text: `This browser does not have the data of ${listServers(health.sids)}, so more tabs will not help. The room resumes when enough servers are reopened in the browsers that have it.`,
          action: 'continue',
        },
      };
    case 'stopped':
      return {
        title: 'This server has stopped.',
        detail: 'It does not vote or serve clients.',
        tone: 'danger',
        trouble: describeStop(health),
      };
  }
}

function describeMissingQuorum(
  { upCount, missingCount, remedy }: Health<'lostQuorum'>,
  { sid, epoch, servers, readOnly }: Status,
): HealthMessage {
  const goal = `${majorityOf(servers.length)} of ${servers.length}`;
  const why = explainQuorum(servers.length);
  const more = spellNumber(missingCount);
  switch (remedy.kind) {
    case 'openTab':
      // A server that has never had a leader has lost nothing, so it greets the user.
      return epoch === 0n
        ? {
            title: `This tab is server ${sid}.`,
            detail: `Open ${more} more to reach a quorum: ${goal}.`,
            why,
          }
        : {
            title: 'No quorum.',
            detail:
              readOnly === true
                ? `Open ${more} more to resume writes.`
                : `${describeUpCount(upCount, servers.length)} Open ${more} more to resume reads and writes.`,
            why,
          };
    case 'resume':
      return {
        title: 'No quorum.',
        detail:
          remedy.sids.length === 1
            ? `Server ${remedy.sids[0]} is stopped or frozen. Bring it back to reach ${goal}.`
            : `Servers ${listIds(remedy.sids)} are stopped or frozen. Bring them back to reach ${goal}.`,
        why,
      };
    case 'askHost':
      return {
        title: 'No quorum.',
        detail: `Your link can only watch. Ask the person who invited you to open ${more} more of the room’s servers.`,
        why,
      };
  }
}

function describeStop({
  reason,
  deletedData,
}: Health<'stopped'>): NonNullable<HealthMessage['trouble']> {
  switch (deletedData) {
    case null:
      return { text: reason, action: 'start' };
    case 'recoverable':
      return {
        text: 'The browser has deleted this server’s data. If you start it again, it copies the data from the leader, and cannot vote until then.',
        action: 'start',
      };
    case 'lost':
      return {
        text: 'The browser has deleted this server’s data. Too few servers still have theirs, so this room cannot recover.',
        action: 'newRoom',
      };
  }
}

const describeUpCount = (upCount: number, voterCount: number): string =>
  `${upCount} of ${voterCount} ${voterCount === 1 ? 'server' : 'servers'} can vote.`;

const explainQuorum = (voterCount: number): string =>
  `ZooKeeper elects a leader and serves clients only while a majority of its voting servers is up: here, ${majorityOf(voterCount)} of ${voterCount}. Such a majority is called a quorum. Any two quorums have a server in common, so they cannot make conflicting decisions.`;

const listIds = (sids: readonly Sid[]): string =>
  new Intl.ListFormat('en-GB').format(sids.map(String));

const listServers = (sids: readonly Sid[]): string =>
  `${sids.length === 1 ? 'server' : 'servers'} ${listIds(sids)}`;
