/** Compares the rows of one tab's Events, as a user reads them, with what the servers did. */

import { errorName } from '../../../../src/core/wire/errorCodes.ts';
import type { EventGroup } from '../../../../src/ui/views/explain/groups/eventGroup.ts';
import { groupEvents } from '../../../../src/ui/views/explain/groups/groupEvents.ts';
import type { WatchedRoom } from './watchedRoom.ts';

/** Things that happen closer together than a message takes between browsers may be listed in either order. */
const SAME_TIME_MS = 300;

const FAULT_VERBS: Record<string, string> = {
  crashed: 'crash',
  froze: 'freeze',
  'shut down': 'stop',
  'cut the power to': 'powerOff',
  'wiped the disk of': 'wipe',
  'slowed down the disk of': 'disk',
  'filled up the disk of': 'disk',
  'set the clock of': 'clock',
};

interface Fact {
  atMs: number;
}

/** Yields what is wrong, and returns what the row is about. That is undefined if it never happened, and null for a row of another kind. */
type Check = (row: EventGroup, room: WatchedRoom) => Generator<string, Fact | undefined | null>;

export const readRows = (room: WatchedRoom, viewer: number, untilMs = Infinity) =>
  groupEvents(room.page(viewer).timeline, untilMs, { nameWrite: null, clientNames: new Map() });

/** Without who caused a fault, which each tab words for its own user. */
export const readRowTexts = (...args: Parameters<typeof readRows>) =>
  readRows(...args).map(({ text, detail }) =>
    `${text} | ${detail}`.replace(/^(You|The user of server \d+)/, 'Someone'),
  );

const listChecks = () => [checkElection, checkJoin, checkDeparture, checkFault, checkWrites];

/** With the latest time of the simulation at which it may have happened. */
const inSimulationTime = (row: EventGroup, room: WatchedRoom, viewer: number): EventGroup => ({
  ...row,
  atMs: row.atMs - room.page(viewer).tab.clock.originMs + room.clockErrorMs,
});

/** When the subject of the row really happened, if that is recorded. */
export function findRowFactMs(room: WatchedRoom, viewer: number, row: EventGroup) {
  for (const check of listChecks()) {
    const untruths = check(inSimulationTime(row, room, viewer), room);
    let step = untruths.next();
    while (step.done !== true) step = untruths.next();
    if (step.value) return step.value.atMs;
  }
  return null;
}

export function checkRowClaims(room: WatchedRoom, viewer: number): string[] {
  const listed: { row: EventGroup; fact: Fact }[] = [];
  function* checkRow(row: EventGroup) {
    for (const check of listChecks()) {
      const fact = yield* check(inSimulationTime(row, room, viewer), room);
      if (fact === undefined) yield 'that never happened';
      if (!fact) continue;
      if (listed.some((other) => other.fact === fact)) yield 'it is listed twice';
      const later = listed.find((other) => other.fact.atMs > fact.atMs + SAME_TIME_MS);
      if (later !== undefined) yield `it happened before "${later.row.text}"`;
      listed.push({ row, fact });
    }
  }
  const rows = readRows(room, viewer);
  return [
    ...rows.flatMap((row) =>
      [...checkRow(row)].map((untruth) => `"${row.text} | ${row.detail}", but ${untruth}`),
    ),
    ...(new Set(rows.map(({ id }) => id)).size < rows.length ? ['two rows have the same id'] : []),
  ];
}

const lastBy = <Each extends Fact>(facts: Each[], { atMs }: Fact, slackMs = 50) =>
  facts.findLast((fact) => fact.atMs <= atMs + slackMs);

const checkElection: Check = function* (row, { history }) {
  const [, winner] = /^Server (\d+) (was elected|took over|became the leader)/.exec(row.text) ?? [];
  if (winner === undefined) return null;
  const epoch = BigInt(/epoch (\d+)/.exec(row.detail)?.[1] ?? 0);
  const fact = history.list('established').find((event) => event.epoch === epoch);
  if (fact?.sid !== Number(winner)) yield `the winner was ${fact?.sid}`;
  return fact;
};

const checkJoin: Check = function* (row, { history }) {
  const [, joiner, method] =
    /^Server (\d+) (?:joined|caught up)(?: by (\w+))?$/.exec(row.text) ?? [];
  if (joiner === undefined) return null;
  const syncs = history.list('syncChosen').filter(({ learner }) => learner === BigInt(joiner));
  const sync = lastBy(syncs, row)?.sync;
  const said = method ?? (/snapshot/.test(row.detail) ? 'SNAP' : '');
  if (!sync?.startsWith(said)) yield `it got a ${sync}`;
  return lastBy(
    history.list('upToDate').filter(({ sid }) => sid === Number(joiner)),
    row,
  );
};

const checkDeparture: Check = function* (row, { history }) {
  const [, closed, asLeader] = /^Server (\d+)(, the leader,)? was closed$/.exec(row.text) ?? [];
  if (closed === undefined) return null;
  const fact = lastBy(
    history.departures.filter(({ sid }) => sid === Number(closed)),
    row,
    1_000,
  );
  if (fact === undefined) return fact;
  const { wasLeader, running, voterCount } = fact;
  if (asLeader !== undefined && !wasLeader) yield 'it did not lead';
  const [, count, total] = /^(\d+) of (\d+) servers/.exec(row.detail) ?? [];
  if (count === undefined) return fact;
  // Tabs that close together may be counted down in either order.
  const tallies = history.departures
    .filter(({ atMs }) => Math.abs(atMs - fact.atMs) < 1)
    .map((each) => `${each.running.length} ${each.voterCount}`);
  const isMajority = Number(count) > voterCount / 2;
  if (
    !tallies.includes(`${count} ${total}`) ||
    row.detail.includes(isMajority ? 'a quorum needs' : 'still a quorum')
  )
    yield `[${running.join()}] of ${voterCount} voters ran`;
  return fact;
};

const checkFault: Check = function* (row, { history }) {
  const [, action = '', sid] =
    /^(?:You|The user of server \d+) (.+?) server (\d+)/.exec(row.text) ?? [];
  const command = / cut servers? .* off from server/.test(row.text)
    ? 'partition'
    : FAULT_VERBS[action] && `${FAULT_VERBS[action]} ${sid}`;
  if (command === undefined) return null;
  if (row.kind !== 'fault') yield `it is shown as ${row.kind}`;
  return lastBy(
    history.faults.filter(({ line }) => line.startsWith(command)),
    row,
  );
};

const checkWrites: Check = function* (row, { history }) {
  if (row.kind !== 'write') return null;
  const proposals = history.list('proposed');
  const first = proposals.find(({ zxid }) => row.id === `write ${zxid}`);
  const isRun = /^(About )?[\d,]+ writes/.test(row.text);
  const claims = isRun ? [...row.lines.map(({ text }) => text), row.detail] : [row.detail];
  for (const claim of claims) {
    const path = /create (\/[\w-]+)(?: \(|$)/.exec(claim)?.[1] ?? '';
    const write = isRun ? proposals.find(({ paths }) => paths?.[0] === path) : first;
    if (write === undefined) continue;
    const outcome = history.outcomeOf(write.zxid);
    if (/committed|Refused/i.test(claim) && outcome !== 'committed') yield `${claim} is ${outcome}`;
    if (/rolled back/.test(claim) && outcome !== 'rolledBack') yield `${claim} is ${outcome}`;
    const error = write.errorCode === undefined ? undefined : errorName(write.errorCode);
    if (/^(Committed|Refused with)/.test(claim) && /Refused with (\w+)/.exec(claim)?.[1] !== error)
      yield `its error was ${error}`;
  }
  return first;
};
