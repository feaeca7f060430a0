/** Compares the subjects of the rows of one tab's Events with what the servers did. */

import { errorName } from '../../../../src/core/wire/errorCodes.ts';
import type { EventGroup } from '../../../../src/events/narration/rows/eventGroup.ts';
import { groupEvents } from '../../../../src/events/narration/rows/groupEvents.ts';
import type { WatchedRoom } from './watchedRoom.ts';
import { type Zxid, zxidToString } from '../../../../src/core/wire/ids.ts';
import { type EnsembleCommand } from '../../../../src/core/ports/command.ts';

/** Things that happen closer together than a message takes between browsers may be listed in either order. */
const SAME_TIME_MS = 300;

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

const checkElection: Check = function* ({ subject }, { history }) {
  if (subject.kind !== 'election') return null;
  const fact = history.list('established').find(({ epoch }) => epoch === subject.epoch);
  if (fact?.sid !== subject.leader) yield `the winner was ${fact?.sid}`;
  return fact;
};

const checkJoin: Check = function* (row, { history }) {
  const { subject } = row;
  if (subject.kind !== 'join') return null;
  const syncs = history.list('syncChosen').filter(({ learner }) => Number(learner) === subject.sid);
  const sync = lastBy(syncs, row)?.sync;
  if (!sync?.startsWith(subject.method ?? '')) yield `it got a ${sync}`;
  return lastBy(
    history.list('upToDate').filter(({ sid }) => sid === subject.sid),
    row,
  );
};

const checkDeparture: Check = function* (row, { history }) {
  const { subject } = row;
  // The history has only the tabs that were closed.
  if (subject.kind !== 'departure' || subject.end !== 'closed') return null;
  const fact = lastBy(
    history.departures.filter(({ sid }) => sid === subject.sid),
    row,
    1_000,
  );
  if (fact === undefined) return fact;
  const { wasLeader, running, voterCount } = fact;
  if (subject.wasLeader && !wasLeader) yield 'it did not lead';
  const { remaining } = subject;
  if (remaining === null) return fact;
  // Tabs that close together may be counted down in either order.
  const isCounted = history.departures
    .filter(({ atMs }) => Math.abs(atMs - fact.atMs) < 1)
    .some(
      (each) =>
        each.running.length === remaining.count &&
        each.voterCount === remaining.voterCount &&
        each.isQuorum === remaining.isQuorum,
    );
  if (!isCounted) yield `[${running.join()}] of ${voterCount} voters ran`;
  return fact;
};

/** How the line of that command starts. Null for the commands whose line a room records in another form. */
function findLineStart(command: EnsembleCommand): string | null {
  if (command.verb === 'partition') return command.verb;
  if ('servers' in command) return `${command.verb} ${command.servers[0]}`;
  return command.verb === 'disk' || command.verb === 'clock'
    ? `${command.verb} ${command.server}`
    : null;
}

const checkFault: Check = function* (row, { history }) {
  const { subject } = row;
  const start = subject.kind === 'command' && subject.command && findLineStart(subject.command);
  if (!start) return null;
  if (row.kind !== 'fault') yield `it is shown as ${row.kind}`;
  return lastBy(
    history.faults.filter(({ line }) => line.startsWith(start)),
    row,
  );
};

const checkWrites: Check = function* ({ subject }, { history }) {
  if (subject.kind !== 'writes') return null;
  const findProposal = (of: Zxid) => history.list('proposed').find(({ zxid }) => zxid === of);
  for (const { zxid, label, fate } of subject.listed) {
    const { errorCode, paths = [], refused } = findProposal(zxid) ?? {};
    const outcome = history.outcomeOf(zxid);
    const name = zxidToString(zxid);
    if (fate.kind !== 'open' && outcome !== (fate.kind === 'lost' ? 'rolledBack' : 'committed'))
      yield `${name} is ${outcome}`;
    if (label === null) continue;
    if (label.path !== null && ![...paths, refused?.path].includes(label.path))
      yield `${name} wrote [${paths.join()}]`;
    const error = errorCode === undefined ? undefined : errorName(errorCode);
    if ((label.isFailed === true) !== (error !== undefined) || (label.error ?? error) !== error)
      yield `the error of ${name} was ${error}`;
  }
  return findProposal(subject.first);
};
