/** Checks every screen of every tab, also while the room changes: against itself, and against what the servers have just done. */

import type { QuorumPeer } from '../../../../src/core/quorum/quorumPeer.ts';
import { findHintContradictions } from './hintClaims.ts';
import { watchPastClaims } from './pastClaims.ts';
import type { Screen, SimPage } from './simPage.ts';
import type { WatchedRoom } from './watchedRoom.ts';

/** A screen may show the room as it was this long ago. */
const MAX_AGE_MS = 1_000;
/** A page can hear of a fault before the server that it is for. */
const MAX_LEAD_MS = 300;
/** A simulated peer link that has lost a packet stays broken until its deadline. */
const LINK_RECOVERY_MS = 12_000;
const RELINK_MS = 2_000;
const POLL_MS = 250;
/** No link is given up for a page that is busy for this long. */
export const MAX_HARMLESS_STALL_MS = 4_400;

/** The holds that any tab knows of, and those that their own server knows of. Listing faults is slow, so each sample does it once. */
function readHolds({ room }: WatchedRoom) {
  const [known, inForce] = [new Set<string>(), new Set<string>()];
  for (const { member } of room.tabs) {
    for (const { server, part, state } of member?.control.faults ?? []) {
      if (state !== 'held') continue;
      known.add(`${server} ${part}`);
      if (server === member?.sid) inForce.add(`${server} ${part}`);
    }
  }
  return { known, inForce };
}

/** Read from the servers' memory and the network, without the product's rules. */
function readTruth(room: WatchedRoom, holds: ReadonlySet<string>, unheard: readonly number[] = []) {
  const tabs = room.room.tabs.filter(({ member }) => member !== null);
  const servers = new Map(
    tabs.map((tab) => {
      const { run, host } = tab.server;
      const { isFrozen } = host.condition;
      const peer = run?.peer ?? null;
      return [
        tab.seated.sid,
        {
          tab,
          isFrozen,
          isAsleep: isFrozen || !tab.clock.running,
          isOn: tab.seated.run.running,
          peer,
          status: peer?.status(),
        },
      ];
    }),
  );
  const awake = [...servers]
    .filter(([sid, { isOn, isFrozen }]) => isOn && !isFrozen && !unheard.includes(sid))
    .map(([sid]) => sid);
  const isSplit = room.room.time.nowMs < room.offlineUntilMs + LINK_RECOVERY_MS;
  const isLinkBroken = (one: number, other: number) =>
    isSplit && ![...(servers.get(one)?.tab.session.links.linked().values() ?? [])].includes(other);
  const isOnline = (one: number, other: number) => {
    const browsers = [one, other].map((sid) => servers.get(sid)?.tab.browser);
    return (
      browsers[0] === browsers[1] ||
      (browsers.every((each) => each?.connection === 'online') && !isLinkBroken(one, other))
    );
  };
  const isHeld = (from: number, to: number) => holds.has(`${to} from ${from}`);
  const reaches = (one: number, other: number) =>
    isOnline(one, other) && !isHeld(one, other) && !isHeld(other, one);
  const isQuorum = (sids: number[], asSeenBy: number) => {
    const { active, next } = (servers.get(asSeenBy)?.peer as QuorumPeer | null)?.configs ?? {};
    const voterSets = [active, next].flatMap((config) =>
      config ? [[...config.votingMembers.keys()]] : [],
    );
    return (
      voterSets.length > 0 &&
      voterSets.every(
        (voters) => 2 * voters.filter((sid) => sids.includes(Number(sid))).length > voters.length,
      )
    );
  };
  const findLeader = (isOpen: typeof reaches) =>
    awake.find((sid) => {
      const { state, serving } = servers.get(sid)?.status ?? {};
      // An observer acknowledges nothing, not even the reconfiguration that would make it a voter.
      const follows = (other: number) => {
        const status = servers.get(other)?.status;
        return isOpen(sid, other) && status?.leader === BigInt(sid) && status.state !== 'OBSERVING';
      };
      return state === 'LEADING' && serving && isQuorum(awake.filter(follows), sid);
    });
  // Each further server doubles the number of groups, and one without the room's secret can never vote.
  const voting = awake.filter(
    (sid) =>
      servers.get(sid)?.status?.zxid !== -1n &&
      servers.get(sid)?.tab.seated.parts.link.secret !== null,
  );
  const groups = voting.reduce<number[][]>(
    (all, sid) => [
      ...all,
      ...all
        .filter((group) => group.every((other) => reaches(sid, other)))
        .map((group) => [...group, sid]),
    ],
    [[]],
  );
  const canElect = groups.some(
    (group) => group.length > 0 && group.every((sid) => isQuorum(group, sid)),
  );
  return {
    atMs: room.room.time.nowMs,
    servers,
    awake,
    leader: findLeader(reaches),
    leaderIfHealed: findLeader(isOnline),
    hasHold: holds.size > 0,
    canElect,
    isSplit,
    unheard,
  };
}

type Truth = ReturnType<typeof readTruth>;

function* findContradictions({ snapshot, caption, header, cards }: Screen) {
  const { leader, servers, room } = snapshot;
  const { topic, sids = [] } = caption;
  const leading = cards.filter(({ role }) => role === 'LEADING').map(({ sid }) => sid);
  const own = cards.find(({ sid }) => sid === Number(header.status.sid));
  if (own?.role !== header.role) yield `the header says ${header.role}, and the card ${own?.role}`;
  if (caption.leader !== undefined) {
    if (!leading.includes(caption.leader)) yield 'its card does not lead';
    if (leading.some((sid) => sid !== caption.leader && !sids.includes(sid)))
      yield 'another card leads';
    if ((topic === 'electing') === (caption.leader === leader?.sid)) yield 'it is not the leader';
  }
  if (leader !== null && ['electing', 'noQuorum', 'offline'].includes(topic))
    yield 'there is a leader';
  const named = servers.filter(({ sid }) => sids.includes(sid));
  if (topic === 'starting' && named.some(({ condition }) => condition !== topic))
    yield 'it has started';
  if ((room.health.kind === 'serving') !== header.status.serving)
    yield `the standing is ${room.health.kind}`;
}

function* findStaleFacts({ snapshot, caption, cards }: Screen, recent: readonly Truth[]) {
  const was = (holds: (truth: Truth) => unknown) => recent.some(holds);
  if (caption.topic === 'noQuorum' && !was(({ canElect }) => !canElect))
    yield 'no remedy is needed';
  if (caption.topic === 'offline' && !was(({ isSplit, unheard }) => isSplit || unheard.length > 0))
    yield 'it is online';
  // Nobody can know what happens across a broken network.
  if (was(({ isSplit }) => isSplit)) return;
  for (const { sid, condition, state, serving, epoch, isLastKnown } of snapshot.servers) {
    // As in ZooKeeper, the events keep a role until it has shut down. `status()` says LOOKING at once.
    const isEndingRole =
      !serving && was(({ servers }) => servers.get(sid)?.status?.state === 'LOOKING');
    const isTrue = was(({ servers, awake, unheard }) => {
      const real = servers.get(sid);
      if (condition === 'unknown' && unheard.length > 0) return true;
      // The last that this tab has heard from it is of an earlier epoch.
      const hasMovedOn = [...servers.values()].some(
        ({ status }) => (status?.epoch ?? 0n) > (epoch ?? Infinity),
      );
      // A server that serves in a later epoch has told every tab so.
      const isLeftBehind =
        real?.status?.serving !== true || real.isAsleep || real.status.epoch === epoch;
      if (condition === 'unknown' && isLastKnown && hasMovedOn && isLeftBehind) return true;
      if (condition === 'running')
        return isLastKnown
          ? awake.includes(sid)
          : real?.status?.state === state && (real.status.serving === serving || isEndingRole);
      if (condition === 'starting') return real?.status?.serving !== true;
      return condition === 'reconnecting' ? awake.includes(sid) : !awake.includes(sid);
    });
    if (!isTrue)
      yield `server ${sid} is not ${condition}, ${state}, ${serving ? '' : 'not '}serving`;
    const hasData = (truth: Truth) => (truth.servers.get(sid)?.status?.loggedZxid ?? 1n) > 0n;
    if (cards.find((card) => card.sid === sid)?.line === 'empty log' && recent.every(hasData))
      yield `server ${sid} has data`;
  }
  const isBlind = snapshot.leader === null && snapshot.phase.kind === 'reconnecting';
  // A page can hear of a Heal before it hears of a crash that came just earlier.
  const isHealed = was(({ hasHold }) => !hasHold);
  const leaders = recent.flatMap(({ leader, leaderIfHealed }) =>
    isHealed ? [leader, leaderIfHealed] : [leader],
  );
  if (!isBlind && !leaders.includes(snapshot.leader?.sid))
    yield `the leader is not ${snapshot.leader?.sid}`;
}

/** Names a write or an election, neither of which can happen twice. */
function nameNews({ caption, picture, snapshot }: Screen): string | null {
  if (caption.topic !== 'news') return null;
  if (picture.news?.kind === 'write') return `write ${picture.lastWrite}`;
  return picture.news?.kind === 'election' ? `epoch ${snapshot.leader?.epoch}` : '';
}

export class FrameChecker {
  readonly untruths = new Map<string, string>();
  frameCount = 0;
  readonly #room: WatchedRoom;
  #truths: Truth[] = [];
  /** When the first tab learnt of each hold. */
  #holdsMs = new Map<string, number>();

  constructor(room: WatchedRoom) {
    this.#room = room;
    room.room.onStatus = () => this.sample();
  }

  watch(page: SimPage): void {
    const statements: string[] = [];
    const openedMs = this.#room.room.time.nowMs;
    const checkPastClaims = watchPastClaims(this.#room, page);
    let checked: Screen | null = null;
    const check = (screen: Screen) => {
      const news = nameNews(screen);
      const isOld = Boolean(news) && statements.at(-1) !== news && statements.includes(news ?? '');
      if (news !== null && statements.at(-1) !== news) statements.push(news);
      const { steps, room } = this.#room;
      const atMs = room.time.nowMs;
      const context = `${Math.round(atMs)} ms, after ${steps.at(-1)}`;
      const report = (untruth: string) => {
        const key = `tab ${page.tab.sid}: "${screen.headline}", but ${untruth}`;
        if (!this.untruths.has(key)) this.untruths.set(key, `${key} (${context})`);
      };
      this.frameCount++;
      this.sample();
      for (const untruth of findContradictions(screen)) report(untruth);
      for (const untruth of findHintContradictions(screen)) report(untruth);
      // A screen that is polled is older than the timeline.
      if (screen !== checked) for (const untruth of checkPastClaims(screen)) report(untruth);
      checked = screen;
      if (isOld) report('that is old news');
      // A new tab has yet to hear of the faults.
      if (
        atMs - openedMs < MAX_AGE_MS &&
        room.tabs.some(({ member }) => member?.control.faults.length)
      )
        return;
      page.tab.clock.after(MAX_LEAD_MS, () => {
        // A page that has stalled works through what has arrived meanwhile, before it draws again.
        if (atMs <= (this.#room.stalls.get(page.tab.seated.sid)?.untilMs ?? -Infinity) + 1) return;
        for (const untruth of findStaleFacts(screen, this.sample())) report(untruth);
      });
    };
    page.listeners.add(check);
    // A screen that nothing replaces must stay true too.
    const poll = () => {
      check(page.screen);
      page.tab.clock.after(POLL_MS, poll);
    };
    poll();
  }

  /** These may not have reached their servers yet. If a Heal follows at once, two of them are never in force together. */
  #listNewHolds(holds: readonly string[], nowMs: number): readonly string[] {
    this.#holdsMs = new Map(holds.map((hold) => [hold, this.#holdsMs.get(hold) ?? nowMs]));
    return [...this.#holdsMs].flatMap(([hold, atMs]) => (nowMs - atMs < MAX_LEAD_MS ? hold : []));
  }

  /** Returns what has been true at any time around the screen that is checked now. */
  sample(): readonly Truth[] {
    const { known, inForce } = readHolds(this.#room);
    const now = readTruth(this.#room, inForce);
    // After a longer stall, a tab may count as present or as lost, until its links are back.
    const unheard = [...this.#room.stalls]
      .filter(
        ([, { untilMs, durationMs }]) =>
          durationMs > MAX_HARMLESS_STALL_MS && now.atMs < untilMs + RELINK_MS,
      )
      .map(([sid]) => sid);
    const ordered = this.#listNewHolds([...known], now.atMs);
    const truths = [
      ...this.#truths,
      ...(ordered.length > 0 ? [readTruth(this.#room, new Set([...inForce, ...ordered]))] : []),
      ...(unheard.length > 0 ? [readTruth(this.#room, inForce, unheard)] : []),
      now,
    ];
    this.#truths = truths.filter(
      (_truth, at) => (truths[at + 1] ?? now).atMs >= now.atMs - MAX_LEAD_MS - MAX_AGE_MS,
    );
    return this.#truths;
  }
}
