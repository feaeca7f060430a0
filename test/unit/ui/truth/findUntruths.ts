/** Compares one tab's settled screen with the memory of the servers themselves. */

import { zxid as toZxid } from '../../../../src/core/wire/ids.ts';
import { OpCode } from '../../../../src/core/wire/opCodes.ts';
import { isRoomFault } from '../../../../src/events/recording/recordedFaults.ts';
import { witnessOf } from '../../../../src/events/recording/past/witness.ts';
import { findRowCell } from '../../../../src/ui/views/logs/logRows.ts';
import { checkHint } from './hintClaims.ts';
import { checkLogClaims } from './logClaims.ts';
import { checkRowClaims } from './rowClaims.ts';
import type { Screen } from './simPage.ts';
import type { WatchedRoom } from './watchedRoom.ts';
import { wordExplanation } from '../../../../src/events/narration/sentences/explanationText.ts';

const MAX_SHIFT_MS = 100;
/** How far the timeline may move the news of a departure or a fault. */
const MAX_BACKDATING_MS = 3_000;
/** The faults that a tab learns of from their server's report. */
const REPORTED_VERBS = ['stop', 'crash', 'wipe', 'expire'];
const REPORTED_WRITE_COUNT = 16;

export function findUntruths(room: WatchedRoom, viewer: number): string[] {
  const screen = room.page(viewer).read();
  return [
    checkHeadline,
    checkHint,
    checkCards,
    checkLogs,
    () => checkLogClaims(screen, room),
    checkConnections,
    checkEvents,
    () => room.elections.check(viewer),
    () => checkRowClaims(room, viewer),
  ]
    .flatMap((check) => [...check(screen, room, viewer)])
    .map((untruth) => `tab ${viewer}: ${untruth}`);
}

const isFrozen = (room: WatchedRoom, sid: number) =>
  room.page(sid).tab.server.host.condition.isFrozen;

function* checkHeadline(
  { caption, headline, snapshot }: Screen,
  room: WatchedRoom,
  viewer: number,
) {
  const leader = room.leader?.sid ?? undefined;
  const isTrue =
    caption.topic === 'stopped' ? room.peer(viewer) === null : caption.leader === leader;
  if (!isTrue) yield `"${headline}", but the leader is ${leader}`;
  const { phase } = snapshot;
  if (phase.kind !== 'settled') yield `its phase is ${phase.kind}: "${headline}"`;
  const isServed = caption.sids?.some((sid) => room.peer(sid)?.status().serving);
  if (caption.topic === 'missing' && isServed) yield `"${headline}", but it serves`;
  const { isServing } = room.page(viewer).tab;
  const { health, isCurrent, loadingUntilMs } = snapshot.room;
  if (loadingUntilMs !== null && isServing) yield 'its past is still loading';
  if ((health.kind === 'serving') !== isServing) yield `its standing is ${health.kind}`;
  if (isCurrent !== isServing) yield `its data is ${isServing ? 'called stale' : 'not marked'}`;
}

function* checkCards({ cards, picture }: Screen, room: WatchedRoom, viewer: number) {
  for (const { sid, role, label, line, timeout } of cards) {
    const status = room.peer(sid)?.status();
    if (role !== (status?.state ?? null)) yield `card ${sid} shows ${role}, not ${status?.state}`;
    if (label === 'Empty seat' && picture.seats.get(sid)?.disk === 'here')
      yield `card ${sid} is an empty seat, but this browser has its data`;
    if (status?.serving !== true) continue;
    const detail = isFrozen(room, viewer)
      ? ' · last known'
      : role === 'LEADING'
        ? ''
        : ' · in sync';
    if (line !== `epoch ${status.epoch}${detail}`) yield `card ${sid} says "${line}"`;
    if (timeout !== null) yield `card ${sid} waits for a leader that it has`;
  }
}

function* checkLogs({ rows }: Screen, room: WatchedRoom, viewer: number) {
  const logs = rows.flatMap(({ log }) => log ?? []);
  const inMemory = (sid: number) => room.peer(sid)?.db.committedLog.map(({ zxid }) => zxid) ?? [];
  const voters = [...room.pages.keys()].filter((sid) => room.isVoter(sid));
  const reported = new Set<bigint>(voters.flatMap(inMemory));
  // Several observers share one row.
  for (const row of rows.filter(({ sid }) => sid !== null)) {
    const peer = room.peer(row.sid ?? 0);
    // Only the voters forward the zxids of one observer to another, and a frozen voter sends nothing.
    const isUnheard = voters.every((sid) => isFrozen(room, sid)) && row.sid !== viewer;
    if (row.isStale !== (peer === null || isFrozen(room, viewer)) && !(row.isStale && isUnheard))
      yield `${row.name} has isStale ${row.isStale}`;
    if (peer === null || row.isStale) continue;
    const stateOf = (zxid: bigint) =>
      findRowCell(row, { kind: 'txn', zxid: toZxid(zxid) }, logs)?.state ?? 'absent';
    const { serving, loggedZxid } = peer.status();
    const held = serving ? ['committed', 'snapshot'] : ['committed', 'snapshot', 'earlier'];
    for (const { path, zxid } of room.writes) {
      const hasIt = Boolean(peer.db.tree.getNode(path));
      const allowed = hasIt
        ? [
            ...held,
            reported.has(zxid) && inMemory(row.sid ?? 0).includes(toZxid(zxid)) ? '' : 'unknown',
          ]
        : ['absent', 'removed'];
      if (!allowed.includes(stateOf(zxid))) yield `${row.name} shows ${path} as ${stateOf(zxid)}`;
      const label = room.page(viewer).timeline.labels.find(toZxid(zxid), Infinity);
      if (label === null && isTooOldForLabel(room, viewer, zxid)) continue;
      if (reported.has(zxid) && label?.path !== path) yield `${path} has no label`;
    }
    const own = inMemory(row.sid ?? 0);
    for (const zxid of [...reported, ...logs.flatMap(({ runs }) => runs.map(({ last }) => last))]) {
      if (zxid < (own[0] ?? loggedZxid + 1n)) continue;
      const allowed = own.includes(toZxid(zxid))
        ? [...held, serving ? '' : 'logged']
        : ['absent', 'removed'];
      if (zxid !== loggedZxid || own.length > 0)
        if (!allowed.includes(stateOf(zxid)))
          yield `${row.name} shows 0x${zxid.toString(16)} as ${stateOf(zxid)}`;
    }
  }
}

/** A tab that had no donor, or did not ask for the past, knows of earlier writes only from the servers' reports, which name the latest ones. */
function isTooOldForLabel(room: WatchedRoom, viewer: number, zxid: bigint) {
  const page = room.page(viewer);
  const laterWrites = room.history
    .list('proposed')
    .filter((txn) => txn.zxid > zxid && txn.atMs < page.openedMs)
    .filter(({ txnType }) => txnType !== OpCode.createSession && txnType !== OpCode.closeSession)
    .filter((txn) => room.history.outcomeOf(txn.zxid) === 'committed');
  return !room.mustHavePast(page) && laterWrites.length >= REPORTED_WRITE_COUNT;
}

function* checkConnections({ picture }: Screen, room: WatchedRoom, viewer: number) {
  const leader = room.leader?.sid;
  if (isFrozen(room, viewer) || !leader) return;
  const serving = [...room.pages.keys()].filter((sid) => room.peer(sid)?.status().serving);
  for (const opener of serving) {
    for (const acceptor of serving.filter(
      (sid) => sid !== opener && (room.isVoter(sid) || room.isVoter(opener)),
    )) {
      const isElectionOpen = (from: number, to: number) =>
        room
          .peer(from)
          ?.inside()
          .election?.some(({ peer, isConnected }) => peer === to && isConnected);
      // A cut link can leave a connection open at one end only.
      if (isElectionOpen(opener, acceptor) !== isElectionOpen(acceptor, opener)) continue;
      const real = [
        opener > acceptor && isElectionOpen(opener, acceptor) && 'election',
        acceptor === leader && 'quorum',
      ];
      const shown = picture.links
        .connectionsBetween(opener, acceptor)
        ?.filter((each) => each.opener === opener)
        .map(({ port }) => port);
      if (shown?.join() !== real.filter(Boolean).join())
        yield `${opener} has opened "${shown?.join()}" to ${acceptor}`;
    }
  }
}

function* checkEvents(_screen: Screen, room: WatchedRoom, viewer: number) {
  for (const { atMs, record, why } of room.page(viewer).timeline.explained) {
    // Each tab records the room's faults by its own clock.
    const recorder = isRoomFault(record.event) ? witnessOf(record, viewer) : Number(record.sid);
    const lateMs = atMs - room.skewMsOf(viewer) - (record.timeMs - room.skewMsOf(recorder));
    // The timeline moves the news of a departure in front of its effects. `checkRowClaims` compares a fault with its command.
    const { event } = record;
    const isNews =
      ['presence', 'seat'].includes(event.type) ||
      (event.type === 'deed' && REPORTED_VERBS.includes(event.parsed?.verb ?? ''));
    const earlyMs = -lateMs - (isNews ? MAX_BACKDATING_MS : 0);
    if (Math.max(lateMs, earlyMs) > MAX_SHIFT_MS + room.clockErrorMs) {
      const shift = `${Math.round(Math.abs(lateMs))} ms ${lateMs > 0 ? 'late' : 'early'}`;
      yield `"${why && wordExplanation(why).sentence}" is listed ${shift}`;
      return;
    }
  }
}
