/** Classifies the state of a cluster at one moment: who leads, and whether there is a quorum. Pure. */

import type { RuleId } from '../../core/base/ruleSwitches.ts';
import type { TxnLabels } from '../txns/txnLabels.ts';
import type { ServerLog } from '../txns/txnLogs.ts';
import type { EnsemblePicture } from './ensemblePicture.ts';
import type { Membership } from '../membership.ts';
import type { Explanation } from '../text/reasons.ts';
import { emptyHistory, readHistories, type ServerHistory } from './serverHistory.ts';
import { isServing, type ServerView } from './serverViews.ts';

/** Everything that is known about one moment. */
export interface Moment {
  /** In the lab every server is visible. A room sees only the servers in reach, and logs may leave servers out. */
  readonly scene: 'room' | 'lab' | 'logs';
  readonly membership: Membership;
  readonly picture: EnsemblePicture;
  readonly servers: readonly ServerView[];
  /** The latest explanations, in chronological order. */
  readonly explanations: readonly Explanation[];
  /** Without them, nothing is said about single writes. */
  readonly txns?: { readonly labels: TxnLabels; readonly logs: ReadonlyMap<number, ServerLog> };
  /** The rule or bug fix that is switched off in a simulated run. */
  readonly disabledRule?: RuleId | null;
}

/** Without one of these, fewer than a majority of the voters can elect a leader or commit a write. */
const MAJORITY_RULES: readonly RuleId[] = [
  'quorum',
  'majority',
  'observers',
  'bothMajorities',
  'fix-2959',
];

export const ignoresMajority = ({ disabledRule }: Pick<Moment, 'disabledRule'>): boolean =>
  MAJORITY_RULES.some((rule) => rule === disabledRule);

/** `unreachable`: this page has lost contact with it. `unknown`: the recording says nothing about it. */
export type Health = 'running' | 'starting' | 'frozen' | 'down' | 'unreachable' | 'unknown';

export type End = 'poweredOff' | 'crashed' | 'closed' | 'stopped';

export interface Voter extends ServerView {
  readonly health: Health;
  readonly history: ServerHistory;
  /** As a leader it has established its epoch; as a follower it has caught up. */
  readonly isSynced: boolean;
}

export interface Leading {
  readonly kind: 'leading';
  readonly leader: Voter;
  readonly followers: readonly Voter[];
  /** The other servers that can reach the leader, but do not follow it yet. */
  readonly joining: readonly Voter[];
  /** The servers that are known not to reach the leader. */
  readonly missing: readonly Voter[];
}

export type Situation =
  | Leading
  /** No server has reported a state. */
  | { readonly kind: 'starting'; readonly starting: readonly Voter[] }
  /** The winner of the election has not synced a quorum yet. */
  | { readonly kind: 'elected'; readonly leader: Voter }
  /** A server still leads, but too few servers follow it. `others` are running and out of its reach. */
  | { readonly kind: 'isolated'; readonly leader: Voter; readonly others: readonly Voter[] }
  /** The followers still follow a leader that is not running, or of which nothing is known. */
  | { readonly kind: 'leaderAway'; readonly leader: Voter; readonly followers: readonly Voter[] }
  | { readonly kind: 'electing'; readonly voting: readonly Voter[] }
  | { readonly kind: 'noQuorum'; readonly up: readonly Voter[] };

export function describeVoters(moment: Moment): readonly Voter[] {
  const histories = readHistories(moment.explanations);
  return moment.servers
    .filter(({ sid }) => moment.membership.allVoters.includes(sid))
    .map((server) => {
      const history = confirmHistory(histories.get(server.sid) ?? emptyHistory(), server, moment);
      if (server.halt !== null) {
        return {
          ...server,
          history,
          isSynced: false,
          health: server.halt === 'frozen' ? 'frozen' : 'down',
        };
      }
      const health = healthOf(server, history, moment);
      return {
        ...server,
        history,
        health,
        isSynced: isServing(server, moment.picture) || history.isSynced,
      };
    });
}

/** If a server's events are missing, its role comes from its report, and so must its leader. */
function confirmHistory(
  history: ServerHistory,
  server: ServerView,
  { picture }: Moment,
): ServerHistory {
  const seat = picture.seats.get(server.sid);
  if (server.state === null || server.picture?.state || seat?.leader === undefined) return history;
  return seat.leader === history.leader ? history : { ...emptyHistory(), leader: seat.leader };
}

function healthOf(server: ServerView, history: ServerHistory, { scene }: Moment): Health {
  if (server.state !== null) return 'running';
  switch (server.presence) {
    case 'here':
      // In a room, a tab stays present after its server has been killed.
      if (history.hasStopped || scene === 'room') return 'down';
      return scene === 'logs' ? 'unknown' : 'starting';
    case 'closed':
    case 'crashed':
      return 'down';
    case 'absent':
      return scene === 'logs' && !history.hasStopped ? 'unknown' : 'down';
    case 'silent':
    case 'cutOff':
      if (history.command === 'freeze') return 'frozen';
      return scene === 'logs' ? 'unknown' : 'unreachable';
  }
}

/** How a server that is down came to an end. */
export function endOf({ halt, presence, history }: Voter): End {
  if (halt === 'poweredOff' || history.command === 'powerOff') return 'poweredOff';
  if (halt === 'crashed') return halt;
  if (presence === 'closed' || presence === 'crashed') return presence;
  return history.departure ?? 'stopped';
}

const isUp = ({ health }: Voter): boolean => health === 'running' || health === 'starting';

/** The quorum that these servers need. A change in flight binds only the servers that have heard of it. */
export const membershipOf = (group: readonly Voter[], { membership }: Moment): Membership =>
  group.some(({ knownMembership }) => knownMembership.next !== null)
    ? membership
    : membership.withNext(null);

export function classify(moment: Moment, voters: readonly Voter[]): Situation {
  const { picture } = moment;
  const isQuorum = (group: readonly Voter[]): boolean =>
    membershipOf(group, moment).isQuorum(group.map(({ sid }) => sid));

  /** The servers that may be able to exchange messages with `server`, including itself. */
  const reachOf = (server: Voter): readonly Voter[] =>
    voters.filter((other) => {
      if (other === server || other.health === 'unknown') return true;
      if (
        [picture.cable(server.sid, other.sid), picture.cable(other.sid, server.sid)].includes(
          'held',
        )
      )
        return false;
      const link = picture.link(server.sid, other.sid)?.state;
      // A server that this page has lost may still have a link to another one.
      if (other.health === 'unreachable') return !server.isSelf && link === 'up';
      return isUp(other) && link !== 'down' && link !== 'silent';
    });

  const leaderships = voters
    .filter(({ state }) => state === 'LEADING')
    .sort((a, b) => Number((b.epoch ?? 0n) - (a.epoch ?? 0n)))
    .map((leader) => classifyLeader(leader, reachOf(leader), voters, isQuorum));
  const leadership =
    leaderships.find(({ kind }) => kind === 'leading') ??
    leaderships.find(({ kind }) => kind === 'elected') ??
    leaderships[0];
  if (leadership !== undefined) return leadership;

  const up = voters.filter(isUp);
  const running = up.filter(({ health }) => health === 'running');
  const hasLeft = ({ health, halt, presence, history }: Voter): boolean =>
    halt !== null ||
    health === 'frozen' ||
    presence === 'closed' ||
    presence === 'crashed' ||
    (health === 'down' && history.reason !== null);
  if (running.length === 0 && (up.length > 0 || !voters.some(hasLeft))) {
    return { kind: 'starting', starting: up };
  }

  const side = up.map(reachOf).find(isQuorum);
  const followers = running.filter(({ state }) => state === 'FOLLOWING');
  const away = voters.find(
    (voter) =>
      !isUp(voter) &&
      followers.some(({ history }) =>
        history.leader === null ? voter.lastState === 'LEADING' : history.leader === voter.sid,
      ),
  );
  if (away !== undefined && (side !== undefined || away.health !== 'down')) {
    const loyal = followers.filter(({ history }) => (history.leader ?? away.sid) === away.sid);
    return { kind: 'leaderAway', leader: away, followers: loyal };
  }
  if (side !== undefined) {
    return { kind: 'electing', voting: side.filter(({ health }) => health === 'running') };
  }
  const unknown = voters.filter(({ health }) => health === 'unknown');
  return isQuorum(unknown) ? { kind: 'starting', starting: [] } : { kind: 'noQuorum', up };
}

function classifyLeader(
  leader: Voter,
  reach: readonly Voter[],
  voters: readonly Voter[],
  isQuorum: (group: readonly Voter[]) => boolean,
): Situation {
  const missing = voters.filter((voter) => !reach.includes(voter));
  const visible = reach.filter((voter) => voter !== leader && isUp(voter));
  const followers = visible.filter(
    ({ state, history }) => state === 'FOLLOWING' && (history.leader ?? leader.sid) === leader.sid,
  );
  const joining = visible.filter((voter) => !followers.includes(voter));
  const isolated = { kind: 'isolated', leader, others: missing.filter(isUp) } as const;
  if (!isQuorum(reach)) return isolated;
  if (!leader.isSynced) return { kind: 'elected', leader };
  const supporters = reach.filter((voter) => !joining.includes(voter));
  if (isQuorum(supporters)) return { kind: 'leading', leader, followers, joining, missing };
  // A new leader's report arrives before its own events, and those before the events of the servers that joined it.
  const isOnlyReported = leader.history.cause?.kind === 'elected' && !leader.history.isSynced;
  const late = joining.filter(
    ({ picture, history }) =>
      isOnlyReported || (picture?.state === 'LOOKING' && history.supported === leader.sid),
  );
  return isQuorum([...supporters, ...late]) ? { kind: 'elected', leader } : isolated;
}
