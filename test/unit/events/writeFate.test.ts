/** The fate of a write at each moment of a lab run, which has no reports. Server 3 is the first leader. */

import { describe, expect, it } from 'vitest';
import type { ProbeRecord } from '../../../src/core/ports/probe.ts';
import { epoch, makeZxid, sessionId, sid } from '../../../src/core/wire/ids.ts';
import { EnsemblePicture } from '../../../src/events/model/servers/ensemblePicture.ts';
import { isPageRefusal, isPollPath } from '../../../src/events/model/writes/pageWrites.ts';
import { TxnLogs } from '../../../src/events/model/writes/txnLogs.ts';
import { findFate } from '../../../src/events/model/writes/writeFate.ts';
import { formatFate } from '../../../src/events/narration/words/writeText.ts';
import { answersPath } from '../../../src/room/audience/question.ts';
import * as paths from '../../../src/events/recording/pagePaths.ts';
import { recordRun } from './labRun.ts';
import { OpCode } from '../../../src/core/wire/opCodes.ts';

const WRITE = makeZxid(epoch(1), 2n);
const ALONE = [
  '@400 client Alice 3',
  '@600 partition 3 | 1 2',
  '@610 create Alice /a 0',
  '@700 crash 3',
  '@710 leave Alice',
  '@720 heal',
];

/** Each change of the fate, with the event that caused it. */
function listFates(records: readonly ProbeRecord[]): readonly string[] {
  const logs = new TxnLogs();
  const changes: string[] = [];
  let last = 'no commit known';
  for (const record of records) {
    logs.read(record);
    const fate = formatFate(findFate(WRITE, null, logs.evidence, Infinity), null);
    if (fate !== last) changes.push(`${record.event.type}: ${fate}`);
    last = fate;
  }
  return changes;
}

it('is lost once an epoch is established without it, and rolled back once a disk has dropped it', () => {
  const records = recordRun([...ALONE, '@3000 start 3'], { untilMs: 4_000 });
  expect(listFates(records)).toEqual(['established: lost', 'truncated: lost and rolled back']);
});

it('is lost for a page that has only the events of the server that dropped it', () => {
  const records = recordRun([...ALONE, '@3000 start 3'], { untilMs: 4_000 });
  expect(listFates(records.filter((record) => record.sid === sid(3)))).toEqual([
    'upToDate: lost and rolled back',
  ]);
});

it('stays open if a leader without it fails before a quorum has its log', () => {
  const records = recordRun(ALONE, { untilMs: 4_000 });
  const end = records.findLastIndex(({ event }) => event.type === 'established');
  expect(records.slice(0, end).at(-1)?.timeMs).toBeGreaterThan(720);
  expect(listFates(records.slice(0, end))).toEqual([]);
});

const WIPED = [
  '@400 client Alice 3',
  '@500 create Alice /a 0',
  '@600 leave Alice',
  '@700 crash 1 2 3',
  '@800 wipe 1 2',
  '@900 start 1 2',
];

it('does not pass its commit on to another write that gets the same zxid', () => {
  expect(listFates(recordRun(WIPED, { untilMs: 4_000 }))).toEqual([
    'committed: committed',
    'established: no commit known',
  ]);
});

it('knows the paths of the polls, and no others', () => {
  const { AUDIENCE_PATH, QUESTION_PATH, COUNTER_PATH } = paths;
  const ofPolls = [AUDIENCE_PATH, QUESTION_PATH, COUNTER_PATH, answersPath({ id: 'a' })];
  expect([...ofPolls, '/tabkeeper-polls2', '/tabkeeper-polls/mine'].filter(isPollPath)).toEqual(
    ofPolls,
  );
});

describe('a refused write', () => {
  const inDemo = (path: string) => paths.DEMO_PATH + path;
  const isHidden = (path: string, error: string, isInMulti = false) =>
    isPageRefusal({
      ...{ op: OpCode.create, path, value: null, session: null, isFailed: true, error },
      ...(isInMulti && { isInMulti }),
    });

  it.each([
    [paths.DEMO_PATH, 'NodeExists', true],
    [inDemo(paths.JOBS), 'BadVersion', true],
    [inDemo(paths.COLOUR), 'NoNode', true],
    [inDemo(paths.STEP), 'BadVersion', false],
    [inDemo(`${paths.LOCK}/_c_0f-lock-0000000001`), 'NoNode', false],
    [inDemo(`${paths.MICROPHONE}/_c_0f-lock-`), 'NoAuth', false],
    [inDemo(`${paths.WORKERS}/Alice`), 'NodeExists', false],
    [inDemo(`${paths.WORKERS}/Otter-2`), 'NodeExists', false],
    [paths.AUDIENCE_PATH, 'NodeExists', false],
    [paths.QUESTION_PATH, 'BadVersion', false],
    [`${answersPath({ id: 'a' })}/b`, 'NoNode', false],
  ])('is hidden if the page expects it: %s, %s', (path, error, isInMulti) => {
    expect(isHidden(path, error, isInMulti)).toBe(true);
  });

  it.each([
    ['/demo', 'NodeExists'],
    ['/demo/lock', 'NoNode'],
    ['/demo/lock', 'NodeExists'],
    ['/demo/lock/x', 'NoNode'],
    ['/demo/workers/w1', 'NoNode'],
    ['/demo/workers', 'NotEmpty'],
    ['/demo/jobs', 'BadVersion'],
    ['/demo/step', 'NoNode'],
    ['/tabkeeper-polls', 'NotEmpty'],
    ['/tabkeeper-polls/question', 'NoAuth'],
    ['/tabkeeper-polls/mine', 'NodeExists'],
  ])('shows if only a user makes it: %s, %s', (path, error) => {
    expect(isHidden(path, error)).toBe(false);
  });
});

it('makes news of a deletion by a leader whose role only its seat has', () => {
  const picture = new EnsemblePicture(1);
  const read = (event: ProbeRecord['event']) =>
    picture.read({ sid: sid(2), timeMs: 0, wallTimeMs: 0, sequence: 1, event });
  const seat = {
    kind: 'participant',
    disk: 'elsewhere',
    presence: 'here',
    state: 'LEADING',
    serving: true,
    zxid: WRITE,
    loggedZxid: WRITE,
    epoch: epoch(1),
  } as const;
  read({ topic: 'room', type: 'seat', peer: sid(2), seat });
  read({ topic: 'session', type: 'closed', sessionId: sessionId(1n), ephemerals: ['/e'] });
  expect(picture.news).toMatchObject({ kind: 'sessionEnd', path: '/e' });
});

it('stays open if a late report says that its leader still serves', () => {
  const last = makeZxid(epoch(1), 1n);
  const outline = { ranges: [], recentTxns: [], connections: [], connectionsAtMs: 0 };
  const seat = {
    kind: 'participant',
    disk: 'here',
    presence: 'here',
    state: 'LEADING',
    serving: true,
    zxid: last,
    loggedZxid: WRITE,
    epoch: epoch(1),
    roleChangedMs: 0,
    outline,
  } as const;
  const events: ProbeRecord['event'][] = [
    { topic: 'room', type: 'seat', peer: sid(3), seat },
    { topic: 'peer', type: 'serving', serving: false, reason: '', zxid: last },
    { topic: 'room', type: 'seat', peer: sid(3), seat },
    // A server that gives up its role applies what it has only logged.
    {
      topic: 'txn',
      type: 'applied',
      zxid: WRITE,
      sessionId: sessionId(1n),
      txnType: 1,
      path: '/a',
    },
  ];
  const records = events.map((event, timeMs) => ({
    sid: sid(3),
    timeMs,
    wallTimeMs: timeMs,
    sequence: timeMs,
    event,
  }));
  expect(listFates(records)).toEqual([]);
});
