/** The condition of each server at one moment. Pure. */

import type { EnsemblePicture } from '../../events/state/ensemblePicture.ts';
import {
  emptyHistory,
  readHistories,
  type ServerHistory,
} from '../../events/state/serverHistory.ts';
import { isServing, type ServerView } from '../../events/state/serverViews.ts';
import type { Explanation } from '../../events/text/reasons.ts';
import type { Reports } from './roomReports.ts';

/** The source of the events: a room's tabs, a simulation, or ZooKeeper's text logs. Only in a simulation is every server visible. */
export type Scene = 'room' | 'lab' | 'logs';

export type Condition =
  | 'running'
  /** It has not read its disk yet. */
  | 'starting'
  /** It is awake again, or this tab is, and their peer link is coming back. */
  | 'reconnecting'
  | 'frozen'
  | 'down'
  /** This page has lost contact with it. */
  | 'unreachable'
  /** Nothing says what it does: its log is missing, or this tab is offline or had not joined yet. */
  | 'unknown';

export type End = 'poweredOff' | 'crashed' | 'closed' | 'stopped';

export interface SnapshotServer extends ServerView {
  readonly condition: Condition;
  readonly serving: boolean;
  /** As a leader it has established its epoch; as a follower it has caught up. */
  readonly isSynced: boolean;
  readonly history: ServerHistory;
}

interface Sources {
  readonly scene: Scene;
  readonly picture: EnsemblePicture;
  readonly explanations: readonly Explanation[];
  readonly reports: Reports | null;
  readonly isBeforeJoining: boolean;
}

export function describeServers(
  views: readonly ServerView[],
  sources: Sources,
): readonly SnapshotServer[] {
  const histories = readHistories(sources.explanations);
  return views.map((view) => {
    const history = confirmHistory(histories.get(view.sid) ?? emptyHistory(), view, sources);
    const condition = findCondition(view, history, sources);
    const isHeard = condition === 'running' || condition === 'starting';
    const serving = isHeard && isServing(view, sources.picture);
    const hasOutdatedRole = !isHeard && view.state !== null;
    return {
      ...view,
      ...(hasOutdatedRole && { state: null, lastState: view.state, picture: null }),
      condition,
      serving,
      // A live room's leaders always serve, and its events may be older than its reports.
      isSynced: serving || (isHeard && sources.reports === null && history.isSynced),
      history,
    };
  });
}

/** If a server's latest events are missing, its role comes from its report, and so must its leader. */
function confirmHistory(
  history: ServerHistory,
  server: ServerView,
  { picture }: Sources,
): ServerHistory {
  const seat = picture.seats.get(server.sid);
  if (server.state === null || server.picture?.state || seat?.leader === undefined) return history;
  return seat.leader === history.leader ? history : { ...emptyHistory(), leader: seat.leader };
}

function findCondition(server: ServerView, history: ServerHistory, sources: Sources): Condition {
  const { scene, reports, picture, isBeforeJoining } = sources;
  const { sid, halt, presence, disk, isSelf } = server;
  if (reports?.isOffline === true && !isSelf && disk !== 'here') return 'unknown';
  if (halt !== null) return halt === 'frozen' ? 'frozen' : 'down';
  const awaits = reports?.arrivals.get(sid)?.awaits;
  if (awaits === 'link' || (awaits === 'ownLink' && presence !== 'here')) return 'reconnecting';
  if (server.isLoading) return 'starting';
  if (server.state !== null) return 'running';
  switch (presence) {
    case 'here':
      if (awaits === 'start') return 'starting';
      // A standalone server never has a role.
      if (isServing(server, picture)) return 'starting';
      // In a room, a tab stays present after its server has been killed.
      if (history.hasStopped || scene === 'room') return 'down';
      return scene === 'logs' ? 'unknown' : 'starting';
    case 'closed':
    case 'crashed':
      return 'down';
    case 'absent':
      return isBeforeJoining || (scene === 'logs' && !history.hasStopped) ? 'unknown' : 'down';
    case 'silent':
    case 'cutOff':
      if (history.command === 'freeze') return 'frozen';
      return scene === 'logs' ? 'unknown' : 'unreachable';
  }
}

/** Whether it runs, so that it can take part in an election now or in a moment. */
export const isUp = ({ condition }: SnapshotServer): boolean =>
  condition === 'running' || condition === 'starting' || condition === 'reconnecting';

export const sidsOf = (servers: readonly { readonly sid: number }[]): readonly number[] =>
  servers.map(({ sid }) => sid);

/** How a server that is down came to an end. */
export function endOf({ halt, presence, disk, history }: SnapshotServer): End {
  if (halt === 'poweredOff' || history.command === 'powerOff') return 'poweredOff';
  if (halt === 'crashed') return halt;
  if (presence === 'closed' || presence === 'crashed') return presence;
  // A tab that opened later has not seen it leave.
  return history.departure ?? (presence === 'absent' && disk !== 'none' ? 'closed' : 'stopped');
}
