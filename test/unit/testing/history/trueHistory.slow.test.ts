/** The printed history of random clients under random faults can have happened. `trueHistory.spec.ts` runs it in tabs. */

import assert from 'node:assert/strict';
import { test } from 'vitest';
import type { ProbeRecord } from '../../../../src/core/ports/probe.ts';
import { OpCode } from '../../../../src/core/wire/opCodes.ts';
import {
  formatFilmHeader,
  formatFilmRecord,
  readFilm,
} from '../../../../src/events/recording/film/film.ts';
import { Ensemble } from '../../../../src/testing/ensemble.ts';
import { reportClients, type TestRecord } from '../../../../src/testing/shared/clientReport.ts';
import { listCommitted } from '../../../../src/testing/shared/committedTxns.ts';
import { joinSteps } from '../../../../src/testing/shared/joinSteps.ts';
import { sampleSize, TEST_SEED } from '../../seed.ts';
import { filmOf } from '../reportOf.ts';
import { runRandomClients } from './randomClients.ts';
import { replayReport } from './replayReport.ts';

const seeds = Array.from({ length: sampleSize(8, 100) }, (_, index) => TEST_SEED + index);

const keepTxns =
  (isKept: (zxid: bigint) => boolean) =>
  (records: readonly ProbeRecord[]): readonly ProbeRecord[] =>
    records.filter(({ event }) => event.topic !== 'txn' || isKept(event.zxid));

const shift =
  (ms: number) =>
  (records: readonly ProbeRecord[]): readonly ProbeRecord[] =>
    records.map((record) => ({ ...record, timeMs: record.timeMs + ms }));

/** What can become of the servers' events under load, and in a tab. */
const IMPAIRMENTS = {
  'no transactions': keepTxns(() => false),
  'every other transaction': keepTxns((zxid) => zxid % 2n === 0n),
  'only the later transactions': keepTxns((zxid) => zxid > 0x1_0000_0040n),
  'a clock that is behind': shift(-50),
  'a clock that is ahead': shift(50),
};

/** For each call by its number: whether it was applied, or null if that is unknown. */
const listOutcomes = ({ log, records, history }: TestRecord): ReadonlyMap<number, boolean | null> =>
  new Map(
    joinSteps(log, records, history)
      .filter((step) => step.kind === 'call')
      .map(({ sentAt, error, isUnapplied }) => [
        sentAt,
        error === null ? (isUnapplied ? false : null) : error === 0,
      ]),
  );

/** What the report counts if the clients are pages, which pass no tap: with all events, and with every third transaction. */
function countAsPages(record: TestRecord) {
  const txns = listCommitted(record.records);
  const lastTxn = { zxid: txns.at(-1)?.zxid ?? 0n, timeMs: record.endMs };
  const count = (records: readonly ProbeRecord[]) => {
    const log = { steps: [], completeFromMs: -Infinity };
    const { fullText } = reportClients({ ...record, log, records, lastTxn });
    const gaps = [...fullText.matchAll(/… (\d+) unrecorded/g)].map(([, number]) => Number(number));
    const unrecordedCount = gaps.reduce((sum, number) => sum + number, 0);
    assert.equal(Number(/at least (\d+)/.exec(fullText)?.[1] ?? 0), unrecordedCount);
    const changes = fullText.match(/ {2}(create|delete|setData|setACL|multi) [^:\n]*$/gm) ?? [];
    return { unrecordedCount, changeCount: changes.length };
  };
  const sample = keepTxns((zxid) => zxid % 3n === 0n)(record.records);
  // The events name only the znodes that a multi changes, so one that only checks is unrecorded.
  const checkOnlyCount = txns.filter(
    ({ txnType, paths, refused }) => txnType === OpCode.multi && paths.length === 0 && !refused,
  ).length;
  return {
    whole: count(record.records),
    sampled: count(sample),
    txnCount: txns.length,
    checkOnlyCount,
  };
}

test.concurrent.for(seeds)('the history of seed %d can have happened', async (seed, { expect }) => {
  await using ensemble = await Ensemble.start({ servers: 3, filmData: true });
  const { clients, lists } = await runRandomClients(ensemble, seed);
  ensemble.note('a', 'the last step');
  filmOf(ensemble).hasTestFailed = () => true;
  await Promise.all(clients.map((zk) => zk.close()));
  const record = filmOf(ensemble).record();

  const { fullText, notes } = reportClients(record);
  expect(replayReport(fullText), fullText).toEqual([]);
  expect(fullText).not.toContain('outcome unknown');
  const [inTest = '', cleanup = ''] = fullText.split('The test failed');
  expect(inTest).toContain('noted: the last step');
  expect([inTest, cleanup].map((text) => text.includes('closed its session'))).toEqual([
    false,
    true,
  ]);
  const printedLists = [...fullText.matchAll(/ \[(.*?)( and \d+ more)?\]/g)];
  const isReceived = ([, names = '']: readonly string[]): boolean =>
    lists.some((list) => `${list}, `.startsWith(`${names}, `));
  expect(printedLists.filter((match) => !isReceived(match))).toEqual([]);

  const header = formatFilmHeader({ title: '', voterCount: 3, self: 0, missedCount: 0 });
  const film = readFilm([header, ...notes.map(formatFilmRecord)].join('\n'));
  const lanes = film.records
    .flatMap(({ event }) => (event.type === 'note' ? event.text.replace(/ — .*/, '') : []))
    .filter((text) => !/: its session expired|^…/.test(text));
  const lines = [...fullText.matchAll(/^ +[\d.]+ s +(\w(?: \(\d+\))?) +(.*)/gm)];
  // The recording has the last 500 steps, and cuts a long multi short.
  const cut = (texts: readonly string[]) => texts.slice(-400).map((text) => text.split(', ', 2));
  expect(cut(lanes)).toEqual(cut(lines.map(([, client, step]) => `${client}: ${step}`)));

  const truth = listOutcomes(record);
  for (const [name, impair] of Object.entries(IMPAIRMENTS)) {
    const impaired = { ...record, records: impair(record.records), startMs: record.startMs - 50 };
    const text = reportClients({ ...impaired, endMs: record.endMs + 50 }).fullText;
    expect(replayReport(text), `With ${name}: ${text}`).toEqual([]);
    const wrong = [...listOutcomes(impaired)].filter(
      ([at, isApplied]) => isApplied !== null && isApplied !== truth.get(at),
    );
    expect(wrong, `With ${name}: ${text}`).toEqual([]);
  }

  const { whole, sampled, txnCount, checkOnlyCount } = countAsPages(record);
  expect(whole.unrecordedCount).toBe(checkOnlyCount);
  expect(sampled.unrecordedCount).toBeGreaterThan(0);
  expect(sampled.changeCount + sampled.unrecordedCount).toBeGreaterThanOrEqual(whole.changeCount);
  expect(sampled.changeCount + sampled.unrecordedCount).toBeLessThanOrEqual(txnCount);
});
