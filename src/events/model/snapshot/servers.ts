/** The condition of each server at one moment. Pure. */

import type { EnsemblePicture } from '../servers/ensemblePicture.ts';
import { isServing, type ServerView } from '../servers/serverViews.ts';
import { NEW_STATE, NO_PROGRESS, type ServerFacts } from '../servers/serverFacts.ts';
import type { LiveReports } from './liveReports.ts';

/** The source of the events: a room's tabs, a simulation, or ZooKeeper's text logs. Only in a simulation is every server visible. */
export type Scene = 'room' | 'lab' | 'logs';

/** A film recorded in a tab has that tab's sid. Other recordings have 0. */
export function sceneOf({
  self,
  isLab,
}: {
  readonly self: number;
  readonly isLab: boolean;
}): Scene {
  if (self !== 0) return 'room';
  return isLab ? 'lab' : 'logs';
}

export type Condition =
  | 'running'
  /** The server has not read its disk yet. */
  | 'starting'
  /** The server or this tab is awake again, and the peer link between them is being restored. */
  | 'reconnecting'
  | 'frozen'
  | 'down'
  /** This page has lost contact with the server. */
  | 'unreachable'
  /**
   * The server's state is unknown: its log is missing, its last report is outdated, or this tab is offline or had not
   * joined yet.
   */
  | 'unknown';

export type End = 'poweredOff' | 'crashed' | 'closed' | 'stopped';

export interface SnapshotServer extends ServerView {
  readonly condition: Condition;
  readonly serving: boolean;
  /** As a leader it has established its epoch; as a follower it has caught up. */
  readonly isSynced: boolean;
  readonly facts: ServerFacts;
}

interface Sources {
  readonly scene: Scene;
  readonly picture: EnsemblePicture;
  readonly reports: LiveReports | null;
  readonly isBeforeJoining: boolean;
}

export function describeServers(
  views: readonly ServerView[],
  sources: Sources,
): readonly SnapshotServer[] {
  return views.map((view) => {
    const facts = confirmFacts(view, sources);
    const condition = findCondition(view, facts, sources);
    const isHeard = condition === 'running' || condition === 'starting';
    const serving = isHeard && isServing(view, sources.picture);
    const hasOutdatedRole = !isHeard && view.state !== null;
    return {
      ...view,
      ...(hasOutdatedRole && { state: null, lastState: view.state, picture: null }),
      condition,
      serving,
      // In a live room, ignore `facts.isSynced`, because the events may be older than the reports.
      // `serving` is enough there, because a synced leader always serves.
      isSynced: serving || (isHeard && sources.reports === null && facts.isSynced),
      facts,
    };
  });
}

/**
 * Returns the server's facts without those that its report has superseded. The facts come from events, which can be
 * late or lost.
 */
function confirmFacts(server: ServerView, { picture }: Sources): ServerFacts {
  const facts = picture.facts.of(server.sid);
  const reported =
    server.state === null || server.picture?.state
      ? undefined
      : picture.seats.get(server.sid)?.leader;
  const isOfEarlierRole = ![null, 'LOOKING', server.state].includes(facts.state);
  const wasElectedAgain = (server.epoch ?? 0n) > (facts.election?.epoch ?? Infinity);
  return {
    ...facts,
    departure: facts.departure ?? picture.seats.get(server.sid)?.departure ?? null,
    ...(isOfEarlierRole && NO_PROGRESS),
    ...(wasElectedAgain && { election: null }),
    ...(reported !== undefined && reported !== facts.leader && { ...NEW_STATE, leader: reported }),
  };
}

function findCondition(server: ServerView, facts: ServerFacts, sources: Sources): Condition {
  const { scene, reports, picture, isBeforeJoining } = sources;
  const { sid, halt, presence, disk, isSelf } = server;
  if (reports?.isOffline === true && !isSelf && disk !== 'here') return 'unknown';
  if (halt !== null) return halt === 'frozen' ? 'frozen' : 'down';
  const awaits = reports?.arrivals.get(sid)?.awaits;
  if (awaits === 'link' || (awaits === 'ownLink' && presence !== 'here')) return 'reconnecting';
  // An outdated report does not matter if the server's events show a newer epoch. They can arrive
  // before its next report.
  const hasNewerEvents = (server.epoch ?? 0n) > (picture.seats.get(sid)?.epoch ?? Infinity);
  if (presence === 'here' && reports?.outdated.has(sid) === true && !hasNewerEvents)
    return 'unknown';
  if (server.isLoading) return 'starting';
  if (server.state !== null) return 'running';
  switch (presence) {
    case 'here':
      if (awaits === 'start') return 'starting';
      // A standalone server serves without ever having a role, so do not treat it as down.
      if (isServing(server, picture)) return 'starting';
      // In a room, a present tab whose server has no state means that the server was killed.
      if (facts.hasStopped || scene === 'room') return 'down';
      return scene === 'logs' ? 'unknown' : 'starting';
    case 'closed':
    case 'crashed':
      return 'down';
    case 'absent':
      return isBeforeJoining || (scene === 'logs' && !facts.hasStopped) ? 'unknown' : 'down';
    case 'silent':
    case 'cutOff':
      if (facts.command === 'freeze') return 'frozen';
      return scene === 'logs' ? 'unknown' : 'unreachable';
  }
}

/** Whether the server is running or about to run, so that it can take part in an election. */
export const isUp = ({ condition }: SnapshotServer): boolean =>
  condition === 'running' || condition === 'starting' || condition === 'reconnecting';

export const sidsOf = (servers: readonly { readonly sid: number }[]): readonly number[] =>
  servers.map(({ sid }) => sid);

/** Returns how a server that is down was stopped. */
export function endOf({ halt, presence, disk, facts }: SnapshotServer): End {
  if (halt === 'poweredOff' || facts.command === 'powerOff') return 'poweredOff';
  if (halt === 'crashed') return halt;
  if (presence === 'closed' || presence === 'crashed') return presence;
  // A tab that opened later did not see the server leave, so an absent server that had a disk counts as closed.
  return facts.departure ?? (presence === 'absent' && disk !== 'none' ? 'closed' : 'stopped');
}
