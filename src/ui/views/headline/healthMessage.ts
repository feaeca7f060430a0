/** What the page says while this tab's server cannot serve clients, and what it advises. Pure. */

import type { Sid } from '../../../core/wire/ids.ts';
import { majorityOf } from '../../../events/recording/index.ts';
import {
  type Caption,
  describeOutcome,
  hasBeatenHigherId,
  idList,
  joinSentences,
  serverList,
  WINNING_REASONS,
} from '../../../events/narration/index.ts';
import type { PageSnapshot, RoomFacts } from '../../snapshot/roomSnapshot.ts';
import { canElect, sidsOf } from '../../../events/model/index.ts';
import type { RoomHealth } from '../../snapshot/roomHealth.ts';

export interface Advice extends Caption {
  /** Only for a stopped server or lost data. Shown in a notice below the headline. */
  readonly trouble?:
    | {
        readonly text: string;
        /**
         * `startOrReload` offers both, for a failure that a reload may fix. It is not used after
         * the data was deleted, because a reload would then lose the seat.
         */
        readonly action: 'start' | 'startOrReload' | 'wipe' | 'newRoom' | 'continue';
      }
    | undefined;
}

type HealthMessage = Omit<Advice, 'topic'>;
type Health<Kind> = Extract<RoomHealth, { kind: Kind }>;
type Status = Pick<RoomFacts['status'], 'sid' | 'epoch' | 'servers' | 'readOnly'>;

interface Viewer {
  readonly mayControl: boolean;
  readonly isOneWindow: boolean;
  readonly hasOneWebSocket: boolean;
}

const NUMBER_WORDS = ['zero', 'one', 'two', 'three', 'four', 'five', 'six', 'seven'];
export const spellNumber = (count: number): string => NUMBER_WORDS[count] ?? String(count);

/** Null while the room serves, or may still recover by itself. */
export function describeAdvice(snapshot: PageSnapshot): Advice | null {
  const { room, situation, servers } = snapshot;
  if (!room?.advice) return null;
  const { advice: health, status, circumstances } = room;
  const { mayControl = true, isOneWindow = false, hasOneWebSocket = false } = circumstances;
  const described = describeProblem(health, status, { mayControl, isOneWindow, hasOneWebSocket });
  if (described === null) return null;
  // Just after this device wakes, do not offer to continue in a new room. The missing servers will
  // probably be back in a moment, and a new room would leave them behind.
  const isTooEarly = circumstances.isWaking === true && described.trouble?.action === 'continue';
  const message = isTooEarly ? { ...described, trouble: undefined } : described;
  const isMute =
    health.kind === 'stopped' && (health.halt === 'frozen' || health.halt === 'poweredOff');
  if (health.kind === 'stopped' && !isMute) return { ...message, topic: 'stopped' };
  const problem = ('quorum' in health && health.quorum) || health;
  if (problem.kind === 'electing' && problem.isSplit !== true)
    return { ...message, topic: 'blocked' };
  // Skip this for a server that has never had a leader (epoch 0). Its headline greets the user
  // instead.
  if (status.readOnly === true && status.epoch !== 0n) {
    const why = `${explainQuorum(status.servers.length)} Read-only mode is the exception: this server answers reads from its own data, which may be stale.`;
    return { ...message, topic: 'noQuorum', title: 'No quorum. This server is read-only.', why };
  }
  const unreachable = servers.filter(({ condition }) => condition === 'unreachable');
  if (problem.kind === 'lostData' && canElect(unreachable, snapshot)) {
    const voters = sidsOf(unreachable.filter(({ kind }) => kind === 'participant'));
    const title = `This tab cannot reach ${serverList(voters)}.`;
    const detail = 'It cannot tell whether they have a quorum.';
    return { ...message, topic: 'offline', tone: undefined, title, detail };
  }
  // Name the isolated leader. Its card still says Leader until it notices the lost quorum, so a
  // general title would seem to contradict the card.
  const title =
    situation.kind === 'isolated'
      ? `Server ${situation.leader.sid} has lost its quorum.`
      : message.title;
  return { ...message, topic: 'noQuorum', title };
}

/** A fault has halted this tab's server, and the others do not need it. */
const isOnlyHalted = ({ room }: PageSnapshot): boolean =>
  room?.advice?.kind === 'stopped' && room.advice.halt !== undefined && !room.advice.quorum;

/** The advice, if the room or this server needs the user's help. */
export const describeRemedy = (snapshot: PageSnapshot): Advice | null =>
  isOnlyHalted(snapshot) ? null : describeAdvice(snapshot);

/** The advice, if it comes with a notice that the headline must explain. */
export function describeTrouble(snapshot: PageSnapshot): Advice | null {
  const advice = describeAdvice(snapshot);
  return advice?.trouble === undefined ? null : advice;
}

/**
 * The headline while a fault has halted this tab's server. Returns null during the other servers'
 * election, which is reported as in any tab. Afterwards, the advice also gives that election's
 * result.
 */
export function describeOwnHalt(snapshot: PageSnapshot): Caption | null {
  const { phase, picture } = snapshot;
  const advice = phase.kind === 'settled' ? describeAdvice(snapshot) : null;
  const outcome = advice && picture.news?.kind === 'election' ? describeOutcome(snapshot) : null;
  if (advice === null || outcome === null) return advice;
  // Space is short, so give the reason only if the result is surprising: a lower id has won.
  const hasLowerId = snapshot.leader !== null && hasBeatenHigherId(snapshot.leader);
  const detail = joinSentences(outcome.title, hasLowerId ? WINNING_REASONS.zxid : null);
  return { ...outcome, ...advice, detail };
}

function describeProblem(health: RoomHealth, status: Status, viewer: Viewer): HealthMessage | null {
  switch (health.kind) {
    case 'serving':
      return health.quorum === undefined ? null : describeProblem(health.quorum, status, viewer);
    case 'electing':
      if (health.isObstructed === true) return describeObstruction(viewer.mayControl);
      return health.isSplit === true
        ? describeSplit(status, viewer.mayControl)
        : describeWait(health, viewer);
    case 'lostQuorum':
      return describeMissingQuorum(health, status, viewer);
    case 'lostData':
      return {
        title: 'No quorum.',
        detail: describeShortage(health, status),
        tone: 'danger',
        why: explainQuorum(status.servers.length),
        trouble: {
          text: describeAbsence(health),
          action: 'continue',
        },
      };
    case 'stopped':
      return describeStoppedServer(health, status, viewer);
  }
}

const adviseHeal = (mayControl: boolean): string =>
  mayControl ? 'Press Heal.' : 'Ask the host to press Heal.';

const describeSplit = ({ servers: { length } }: Status, mayControl: boolean): HealthMessage => ({
  title: 'No quorum.',
  detail: `The network is split, and no side has a majority of the ${length} servers. ${adviseHeal(mayControl)}`,
  why: explainQuorum(length),
});

const describeObstruction = (mayControl: boolean): HealthMessage => ({
  title: 'No leader is serving.',
  detail: `A link between the voters has a fault. ${adviseHeal(mayControl)}`,
  why: 'The winner of an election must synchronize a quorum within a time limit (initLimit). If a faulty link prevents that, it steps down. It may still be the best candidate, so it can win and fail again and again.',
});

function describeStoppedServer(
  health: Health<'stopped'>,
  status: Status,
  viewer: Viewer,
): HealthMessage | null {
  const { halt, quorum, isDiskFull } = health;
  const advice = quorum === undefined ? null : describeProblem(quorum, status, viewer);
  // The other servers take a while to notice a frozen or powered-off server, and the cluster's own
  // headline reports that wait.
  if (halt === 'frozen' || halt === 'poweredOff') return advice;
  const stop = { title: 'This server has stopped.', tone: 'danger' } as const;
  if (advice !== null) return { ...advice, ...stop, detail: `${advice.title} ${advice.detail}` };
  const detail = 'It does not vote or serve clients.';
  if (halt !== undefined) return { ...stop, detail };
  return isDiskFull === true
    ? { ...stop, detail: 'Its disk is full. Heal that fault, and then start it again.' }
    : { ...stop, detail, trouble: describeStop(health) };
}

function describeWait({ waitsFor }: Health<'electing'>, viewer: Viewer): HealthMessage | null {
  if (waitsFor === undefined) return null;
  const servers = serverList(waitsFor.sids);
  if (waitsFor.kind === 'link' && viewer.hasOneWebSocket) {
    return {
      title: `This tab cannot connect to ${servers}.`,
      detail: 'It needs a second WebSocket, which does not open.',
    };
  }
  return {
    title: {
      grant: `Waiting for ${servers} to let this server in.`,
      link: `Connecting to ${servers}.`,
      signalling: `The other voters may have no link to ${servers}.`,
    }[waitsFor.kind],
    detail: 'A server must be awake and connected to the room server to meet a new one.',
  };
}

function describeAbsence({ sids, cause }: Health<'lostData'>): string {
  const servers = serverList(sids);
  switch (cause.kind) {
    case 'noRoomServer':
      return `This tab needs the room server to reach ${servers}, but ${cause.problem}. The room resumes when the host runs and shares it again, or the network is back.`;
    case 'sharingStopped':
      return `Sharing is off, so other devices cannot reach this room. It waits for ${servers}: share it again, and open the link where they ran.`;
    case 'cutOff':
      return `The room server has lost contact with ${servers}, so new tabs cannot connect there. Check the network, and that the room is still shared.`;
    case 'silent':
      return `This tab hears nothing from ${servers}. Check the network, and that the other devices are awake. It reconnects by itself.`;
    case 'wiped':
      return `The data of ${servers} was deleted. Too few servers still have theirs, so this room cannot elect a leader again.`;
    case 'away': {
      const text = describeAway(sids, cause.unused);
      return cause.isSharingOff
        ? `${text} Other devices can connect only while you share the room.`
        : text;
    }
  }
}

function describeAway(sids: readonly Sid[], unused: readonly Sid[]): string {
  const used = sids.filter((sid) => !unused.includes(sid));
  const ofUsed = `This browser does not have the data of ${serverList(used)}. The room resumes when enough servers are reopened in the browsers that have it.`;
  const ofUnused = `Nobody is known to have run ${serverList(unused)}, but a new server needs a quorum or the browser that opened the room to let it in.`;
  if (unused.length === 0) return ofUsed;
  return used.length === 0 ? ofUnused : `${ofUsed} ${ofUnused}`;
}

function describeMissingQuorum(
  health: Health<'lostQuorum'>,
  status: Status,
  { mayControl, isOneWindow }: Viewer,
): HealthMessage {
  const { missingCount, remedy, nextVoters } = health;
  const { sid, epoch, servers, readOnly } = status;
  const goal =
    nextVoters !== undefined
      ? 'a majority of both the old and the new voters'
      : `${majorityOf(servers.length)} of ${servers.length}`;
  const why = explainQuorum(servers.length);
  const whyNewTab = isOneWindow
    ? why
    : `${why} If a new tab only observes, a frozen tab of its browser still holds the seat: switch to it or close it.`;
  const more = spellNumber(missingCount);
  const open = (what: string): string => (isOneWindow ? `Run ${what} here` : `Open ${what}`);
  const openMore = open(`${more} more`);
  switch (remedy.kind) {
    case 'endHalt': {
      const names = serverList(remedy.sids);
      if (servers.length === 1 && nextVoters === undefined) {
        const verb = remedy.areFrozen ? 'Resume it.' : 'Start it again.';
        const next = mayControl ? verb : 'Ask the host to bring it back.';
        return {
          title: 'No quorum.',
          detail: `The only voter, ${names}, is not running. ${next}`,
          why,
        };
      }
      const own = remedy.areFrozen
        ? `Resume ${names} to reach ${goal}.`
        : `Bring ${names} back to reach ${goal}.`;
      const advice = mayControl ? own : `Ask the host to bring ${names} back.`;
      return { title: 'No quorum.', detail: `${describeShortage(health, status)} ${advice}`, why };
    }
    case 'heal': {
      const cause =
        remedy.cause === 'split'
          ? 'The network is split.'
          : 'A server with a full disk cannot vote.';
      const rest = remedy.isEnough ? '' : ` Then more servers must come back to reach ${goal}.`;
      return { title: 'No quorum.', detail: `${cause} ${adviseHeal(mayControl)}${rest}`, why };
    }
    case 'openTab':
      if (remedy.sids !== undefined) {
        const detail = `${describeShortage(health, status)} ${open(serverList(remedy.sids))} to reach ${goal}.`;
        return { title: 'No quorum.', detail, why: whyNewTab };
      }
      // A server that has never had a leader has not lost a quorum, so the headline greets the user
      // instead.
      return epoch === 0n
        ? {
            title: `This tab is server ${sid}.`,
            detail: `${openMore} to reach a quorum: ${goal}.`,
            why,
          }
        : {
            title: 'No quorum.',
            detail:
              readOnly === true
                ? `${openMore} to resume writes.`
                : `${describeShortage(health, status)} ${openMore} to resume reads and writes.`,
            why: whyNewTab,
          };
    case 'resume':
      if (remedy.hearsNobody && !isOneWindow) {
        return {
          title: 'This tab hears no other server.',
          detail: `A quorum needs ${goal}. Check that the other tabs are awake${remedy.hasRoomServer ? ', or reload this one' : ', and that the room server runs'}.`,
          why,
        };
      }
      if (remedy.tabCount !== undefined) {
        const detail = `A quorum of ${goal} needs ${serverList(remedy.sids)} running again, and ${spellNumber(remedy.tabCount)} more opened.`;
        return { title: 'No quorum.', detail, why };
      }
      return {
        title: 'No quorum.',
        detail:
          remedy.sids.length === 1
            ? `Server ${remedy.sids[0]} is stopped or frozen. Bring it back to reach ${goal}.`
            : `Servers ${idList(remedy.sids)} are stopped or frozen. Bring them back to reach ${goal}.`,
        why,
      };
    case 'admitNewcomers':
      return {
        title: 'No quorum.',
        detail: mayControl
          ? `The room is closed to newcomers. Switch that off in Invite, under More options; then open ${more} more.`
          : `The room is closed to newcomers. The host can switch that off in Invite; then open ${more} more.`,
        why,
      };
    case 'askHost':
      return {
        title: 'No quorum.',
        detail: `Your link can only watch. Ask the person who invited you to open ${more} more of the room’s servers.`,
        why: whyNewTab,
      };
  }
}

function describeStop({
  reason,
  deletedData,
  unreadableData,
  hadFullDisk,
}: Health<'stopped'>): NonNullable<HealthMessage['trouble']> {
  if (unreadableData === 'recoverable') {
    return {
      text: 'The browser has lost a file with a part of this server’s data. If you wipe the server, it copies the data from the leader, and cannot vote until then.',
      action: 'wipe',
    };
  }
  if (unreadableData === 'lost') {
    return {
      text: 'The browser has lost a file with a part of this server’s data, and too few other servers have a copy. If you have a backup, restore it in Storage.',
      action: 'newRoom',
    };
  }
  switch (deletedData) {
    case null:
      return hadFullDisk === true
        ? { text: 'It stopped when its disk was full. The disk has space again.', action: 'start' }
        : { text: reason, action: 'startOrReload' };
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

const describeShortage = (
  { upCount, nextVoters }: Health<'lostQuorum' | 'lostData'>,
  { servers }: Status,
): string =>
  nextVoters === undefined
    ? `${upCount} of ${servers.length} ${servers.length === 1 ? 'server' : 'servers'} can vote.`
    : `An unfinished change needs a majority of both the old voters (${idList(servers)}) and the new (${idList(nextVoters)}).`;

const explainQuorum = (voterCount: number): string =>
  `ZooKeeper elects a leader and serves clients only while a majority of its voting servers is up: here, ${majorityOf(voterCount)} of ${voterCount}. Such a majority is called a quorum. Any two quorums have a server in common, so they cannot make conflicting decisions.`;
