/** Another tab finds the same replay and step from a reference, or none. */

import { expect, it } from 'vitest';
import { listElections } from '../../../../src/events/model/elections/elections.ts';
import { select } from '../../../../src/events/model/timeline/select.ts';
import { buildReplay } from '../../../../src/events/narration/replay/buildReplay.ts';
import type { ReplaySubject } from '../../../../src/events/narration/replay/replay.ts';
import {
  buildReferencedReplay,
  findReferencedStep,
  referToReplay,
} from '../../../../src/events/narration/replay/replayReference.ts';
import { playRun } from '../labRun.ts';
import { deliver, readTabFilm } from './tabFilms.ts';

const film = readTabFilm('survivor');
const host = deliver(film);
const { elections, joins } = listElections(host.explained);
const SUBJECTS: readonly ReplaySubject[] = [
  ...elections.map(({ fromMs }) => ({ kind: 'election', fromMs }) as const),
  ...joins.map(({ sid, fromMs }) => ({ kind: 'join', sid, fromMs }) as const),
];

function refer(subject: ReplaySubject | undefined, index: number) {
  if (subject === undefined) throw new Error('The film lacks that subject.');
  const replay = buildReplay(host, subject);
  const reference = referToReplay(subject.kind, replay, index);
  if (reference === null) throw new Error('The replay was not recorded.');
  return { replay, reference };
}

it('a tab whose reports are late finds every election and join at the same step', () => {
  const guest = deliver(film, { delaysMs: [40, 5, 90] });
  expect(new Set(SUBJECTS.map(({ kind }) => kind)).size).toBe(2);
  for (const subject of SUBJECTS) {
    const { replay, reference } = refer(subject, 0);
    const found = buildReferencedReplay(guest, reference)?.replay;
    expect(found?.title).toBe(replay.title);
    expect(found?.identity[0]).toEqual(replay.identity[0]);
    const titles = replay.steps.map((_step, index) => {
      const wanted = referToReplay(subject.kind, replay, index);
      return found && wanted && found.steps[findReferencedStep(found, wanted).index]?.title;
    });
    expect(titles).toEqual(replay.steps.map(({ title }) => title));
  }
});

it('a tab that lacks an election finds no other in its place', () => {
  const [, missed, next] = elections;
  const records = film.records.filter(({ timeMs }) => timeMs > (missed?.untilMs ?? NaN) + 500);
  const guest = deliver({ ...film, records });
  const find = (fromMs = NaN) =>
    buildReferencedReplay(guest, refer({ kind: 'election', fromMs }, 0).reference);
  expect(find(missed?.fromMs)).toBeNull();
  expect(find(next?.fromMs)).not.toBeNull();
});

it('a tab that has only the end of an election finds no other in its place', () => {
  const [, cut] = elections;
  const { replay, reference } = refer({ kind: 'election', fromMs: cut?.fromMs ?? NaN }, 0);
  const records = film.records.filter(
    ({ timeMs }) => timeMs >= (replay.identity[0]?.timeMs ?? NaN),
  );
  expect(buildReferencedReplay(deliver({ ...film, records }), reference)).toBeNull();
});

it('a replay that lacks a step stays at the one before, and says so', () => {
  const { replay, reference } = refer(SUBJECTS[1], 3);
  const shorter = { ...replay, steps: replay.steps.toSpliced(3, 1) };
  expect(findReferencedStep(replay, reference)).toEqual({ index: 3, isExact: true });
  expect(findReferencedStep(shorter, reference)).toEqual({ index: 2, isExact: false });
});

it('a reference to a write finds that write, and has neither its path nor its value', () => {
  const lines = ['@400 client Alice 1', '@450 create Alice /a secret', '@600 create Alice /b 1'];
  const [own, guests] = [playRun(lines), playRun(lines)];
  const proposed = select(own.entries, 'proposed').find(
    ({ record }) => record.event.paths?.[0] === '/a',
  );
  if (proposed === undefined) throw new Error('The run lacks the write.');
  const replay = buildReplay(own, {
    kind: 'write',
    zxid: proposed.record.event.zxid,
    atMs: proposed.atMs,
  });
  const reference = referToReplay('write', replay, Infinity);
  expect(JSON.stringify(reference)).not.toMatch(/\/a|secret/);
  expect(reference && buildReferencedReplay(guests, reference)?.replay.title).toContain(
    'create /a',
  );
  // Another run uses the same zxid for another write.
  expect(
    reference && buildReferencedReplay(playRun(lines.with(1, '@500 create Alice /c 1')), reference),
  ).toBeNull();
});
