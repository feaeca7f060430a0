/** Compares what a tab says about elections, votes and catch-ups, as a user reads it, with the servers' own events. */

import { readRows } from './rowClaims.ts';
import type { Screen, SimPage } from './simPage.ts';
import type { WatchedRoom } from './watchedRoom.ts';

/** A screen may show the room as it was this long ago. */
const MAX_AGE_MS = 1_000;
/** Servers that share a row of Events began to look within this time. */
const SAME_SEARCH_MS = 3_000;
const SEPARATING = /^(crash|stop|powerOff|wipe|freeze|partition|hold) /;
const ANNOUNCEMENT =
  /took over|new leader|leader again|won an election|quorum is back|Its log was|later epoch|highest id won/;

const listSids = (text = '') => [...text.matchAll(/\d+/g)].map(([sid]) => Number(sid));

/** The decisions by which the server became the leader, each with the servers that had voted for it by then. */
function listWins({ history }: WatchedRoom, winner: number) {
  const wins = history.list('state').filter((one) => one.sid === winner && one.state === 'LEADING');
  return wins.map(({ cause, atMs }) => {
    if (!('vote' in cause)) return { atMs, voters: null };
    const { leader, zxid, peerEpoch } = cause.vote;
    const converts = history
      .list('voteChanged')
      .filter(({ vote }) => vote.leader === leader && vote.zxid === zxid)
      .filter((one) => one.vote.peerEpoch === peerEpoch && one.atMs <= atMs + MAX_AGE_MS / 4);
    return {
      atMs,
      voters: [winner, ...cause.supporters.map(Number), ...converts.map(({ sid }) => sid)],
    };
  });
}

/** The facts that may be the latest for a screen of this moment. */
const listRecent = <Fact extends { atMs: number }>(facts: Fact[], nowMs: number) =>
  facts.filter((_fact, at) => (facts[at + 1]?.atMs ?? Infinity) >= nowMs - MAX_AGE_MS);

function* checkScreen({ headline, caption }: Screen, room: WatchedRoom) {
  const { history } = room;
  const { nowMs } = room.room.time;
  const text = `${headline} ${caption.why}`;
  const faultMs =
    history.faults.findLast(
      ({ line, atMs, isApplied }) =>
        isApplied && SEPARATING.test(line) && atMs < nowMs - MAX_AGE_MS,
    )?.atMs ?? -Infinity;

  const [, winner] = /erver (\d+) (?:has won|won the|wins:)/.exec(text) ?? [];
  if (winner !== undefined) {
    const wins = listRecent(listWins(room, Number(winner)), nowMs);
    const named = caption.comparison?.candidates.map(({ leader }) => Number(leader)) ?? [];
    if (!wins.some(({ voters }) => voters && named.every((sid) => voters.includes(sid))))
      yield `it has won no election against [${named.join()}]`;
    const late = listSids(/Servers? ([\d, and]+) would have been/.exec(text)?.[1]);
    if (!wins.some(({ voters }) => late.every((sid) => !voters?.includes(sid))))
      yield 'a latecomer took part';
  }
  const [, successor] = /Server (\d+) took over without an election/.exec(text) ?? [];
  if (
    successor &&
    listRecent(listWins(room, Number(successor)), nowMs).every(({ voters }) => voters)
  )
    yield 'it was elected';

  const [, candidate] = /(?:moving to|now votes for) server (\d+)/.exec(headline) ?? [];
  const servedMs = history.list('established').findLast(({ atMs }) => atMs < nowMs - MAX_AGE_MS);
  const hasVote = history
    .list('voteChanged')
    .filter(({ atMs }) => atMs > (servedMs?.atMs ?? 0))
    .some(
      ({ sid, vote }) => Number(vote.leader) === Number(candidate) && sid !== Number(candidate),
    );
  if (candidate !== undefined && !hasVote) yield 'no other server has voted for it';

  if (caption.topic !== 'news') return;
  const syncs = history.list('syncChosen').filter(({ atMs }) => atMs >= faultMs);
  const [, learner, method = ''] =
    /Server (\d+) (?:(?:caught up by |rolled back .* \()(\w+)|is back, and follows)/.exec(
      headline,
    ) ?? [];
  const own = syncs.filter((sync) => Number(sync.learner) === Number(learner));
  if (learner !== undefined && !listRecent(own, nowMs).some(({ sync }) => sync.startsWith(method)))
    yield 'it has had no such catch-up since the last fault';
  if (/sends the transactions/.test(text) && syncs.length === 0)
    yield 'no server has caught up since the last fault';
  const hasChangedRole = history
    .list('state')
    .some(({ sid, atMs }) => room.isVoter(sid) && atMs > faultMs && atMs < nowMs - MAX_AGE_MS);
  const hasNewerFault = history.faults.some(({ atMs }) => atMs >= nowMs - MAX_AGE_MS);
  if (/shorter than the timeout/.test(headline) && hasChangedRole && !hasNewerFault)
    yield 'a role has changed';
}

function* checkRows(room: WatchedRoom, viewer: number) {
  const { history } = room;
  const { originMs } = room.page(viewer).tab.clock;
  for (const { text, detail, atMs, subject } of readRows(room, viewer)) {
    const { epoch, started = [] } = subject.kind === 'election' ? subject : {};
    const end = history.list('established').find((event) => event.epoch === epoch);
    const win = end && listWins(room, end.sid).findLast((each) => each.atMs <= end.atMs);
    for (const sid of started)
      if (!win?.voters?.includes(sid)) yield `"${detail}", but server ${sid} had not voted`;

    for (const sid of subject.kind === 'search' ? subject.sids : []) {
      const rowMs = atMs - originMs;
      const slackMs = MAX_AGE_MS / 4 + room.clockErrorMs;
      const start = [...history.list('state'), ...history.list('roundStarted')].find(
        (one) =>
          one.sid === sid &&
          (one.type === 'roundStarted' || one.state === 'LOOKING') &&
          one.atMs > rowMs - SAME_SEARCH_MS - slackMs &&
          one.atMs < rowMs + slackMs,
      );
      if (start === undefined) yield `"${text}", but server ${sid} did not begin then`;
    }
  }
}

export class ElectionChecker {
  readonly #room: WatchedRoom;
  /** The epochs that each page has announced. */
  readonly #announced = new Map<SimPage, Set<bigint | null>>();

  constructor(room: WatchedRoom) {
    this.#room = room;
  }

  watch(page: SimPage): void {
    const room = this.#room;
    const announced = new Set<bigint | null>();
    this.#announced.set(page, announced);
    let checked = '';
    page.listeners.add((screen) => {
      const { headline, caption, snapshot } = screen;
      if (ANNOUNCEMENT.test(headline)) announced.add(snapshot.leader?.epoch ?? null);
      const text = `${headline} ${caption.why}`;
      const { nowMs } = room.room.time;
      // A page that has stalled works through what has arrived meanwhile, before it draws again.
      const stalledMs = room.stalls.get(page.tab.seated.sid)?.untilMs ?? -Infinity;
      if (text === checked || nowMs <= stalledMs + 1) return;
      checked = text;
      for (const untruth of checkScreen(screen, room)) {
        const key = `tab ${page.tab.sid}: "${text}", but ${untruth}`;
        room.frames.untruths.set(
          key,
          `${key} (${Math.round(nowMs)} ms, after ${room.steps.at(-1)})`,
        );
      }
    });
  }

  /** For a room that has settled. */
  *check(viewer: number) {
    yield* checkRows(this.#room, viewer);
    const { history, leader } = this.#room;
    const page = this.#room.page(viewer);
    const { headline, caption, picture } = page.screen;
    const start = history.list('established').at(-1);
    if (start === undefined || leader === undefined || start.atMs < page.openedMs) return;
    const hasHeard = picture.facts.epochs.at(-1)?.epoch === start.epoch;
    const hasLaterNews = [
      ...history.faults,
      ...history.departures,
      ...history.list('proposed').filter(({ paths = [], errorCode }) => paths[0] ?? errorCode),
      ...history.list('state').filter(({ cause }) => cause.kind === 'started'),
    ].some(({ atMs }) => atMs > start.atMs - MAX_AGE_MS / 4);
    // A page that loses contact with a voter drops the announcement, since it may be out of date.
    const hasLostContact = page.timeline.explained.some(
      ({ atMs, record: { sid, event } }) =>
        event.type === 'presence' &&
        event.state === 'silent' &&
        Number(sid) === viewer &&
        picture.membership.isVoter(event.peer) &&
        Number(event.peer) !== picture.facts.of(start.sid).election?.previousLeader &&
        atMs - page.tab.clock.originMs > start.atMs,
    );
    if (hasLostContact) return;
    // The other topics are about this tab's own trouble.
    const isAboutLeader = ['leading', 'missing', 'news'].includes(caption.topic);
    if (hasHeard && isAboutLeader && !hasLaterNews && !this.#announced.get(page)?.has(start.epoch))
      yield `"${headline}", and epoch ${start.epoch} was never announced`;
  }
}
