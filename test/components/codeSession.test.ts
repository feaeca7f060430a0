/** The Code page's state, with a stand-in for the sandbox: drafts, solved exercises and the replay of an account. */

import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { formatFilmHeader, formatFilmNote } from '../../src/events/recording/film/film.ts';
import { type Exercise, EXERCISES } from '../../src/extras/simulate/exercises/exercises.ts';
import {
  CodeSession,
  type Sandbox,
} from '../../src/extras/simulate/pages/code/codeSession.svelte.ts';
import { takeCrashMark } from '../../src/extras/simulate/pages/code/drafts.ts';
import { Replay } from '../../src/extras/simulate/pages/code/replay/replay.svelte.ts';
import type {
  Recording,
  Result,
  Step,
  Wait,
} from '../../src/extras/simulate/pages/code/sandbox/messages.ts';
import { INVALID_RESULT } from '../../src/extras/simulate/pages/code/sandbox/supervise.ts';
import { progress } from '../../src/extras/lab/pages/learn/progress.svelte.ts';

beforeEach(() => localStorage.clear());
afterEach(() => void vi.restoreAllMocks());

const wait = (client: string, line: number, fromMs: number, rest: Partial<Wait>): Wait => ({
  ...{ client, line, fromMs, kind: 'request', label: 'create /a', toMs: null, error: null },
  ...rest,
});

const RECORDING: Recording = {
  film: [
    formatFilmHeader({ title: '', voterCount: 3, self: 0, missedCount: 0 }),
    formatFilmNote('start', 0, false),
  ].join('\n'),
  startMs: 100,
  endMs: 60_000,
  clients: ['Alice', 'Bob'].map((client) => ({
    client,
    timeMs: 100,
    state: 'connected',
    server: 1,
  })),
  waits: [
    wait('Alice', 4, 110, { toMs: 113, error: 'ConnectionLoss' }),
    wait('Bob', 4, 111, { toMs: 112, error: 'NodeExists' }),
    wait('Bob', 9, 112, { kind: 'watch' }),
    wait('Alice', 4, 113, { toMs: 116 }),
  ],
  faults: [],
  znodes: [],
  output: [],
};
const ACCOUNT: readonly Step[] = [
  { text: 'Alice creates it.', timeMs: 113, client: 'Alice', line: 4 },
  { text: 'The reply is lost.', timeMs: 113, client: 'Alice', line: null },
  { text: 'Bob waits.', timeMs: 60_000, client: 'Bob', line: 9 },
];
const PASS: Result = {
  type: 'result',
  runCount: 1_000,
  faultCount: 1,
  failure: null,
  recording: RECORDING,
};
const passing: Sandbox = () => Promise.resolve(PASS);

function exercise(id: string): Exercise {
  const found = EXERCISES.find((each) => each.id === id);
  if (found === undefined) throw new Error(`no exercise ${id}`);
  return found;
}

test('a draft of format 1 opens, and is removed when the code is the starter again', () => {
  localStorage.setItem('tabkeeper.code.1.draft.lock', '// mine');
  const session = new CodeSession(exercise('lock'), null, passing);
  expect(session.code).toBe('// mine');
  session.edit(session.exercise.starter);
  expect(localStorage.length).toBe(0);
});

const openLock = (): CodeSession => new CodeSession(exercise('lock'), null, passing);
const openLink = (link: string): CodeSession =>
  new CodeSession(exercise('lock'), { link, code: '// shared', seed: 1 }, passing);
const earlierTexts = (): readonly string[] => openLock().earlierDrafts.map(({ text }) => text);

test('a tab that has not seen another tab’s draft keeps it as an earlier one', () => {
  const [one, two] = [openLock(), openLock()];
  one.edit('// an hour');
  one.edit('// an hour of work');
  two.edit('// a keystroke');
  expect([openLock().code, earlierTexts()]).toEqual(['// a keystroke', ['// an hour of work']]);
});

test('the solution, the starter and an earlier draft replace the code without losing it', () => {
  const session = openLock();
  const { solution, starter } = session.exercise;
  session.edit('// first');
  session.replace(solution ?? '');
  session.replace(starter);
  session.edit('// second');
  expect(earlierTexts()).toEqual(['// first']);
  session.replace('// first');
  expect([openLock().code, earlierTexts()]).toEqual(['// first', ['// second']]);
});

test('a draft stays stored if there is no space for its copy', () => {
  const session = openLock();
  session.edit('// mine');
  const setItem = localStorage.setItem.bind(localStorage);
  vi.spyOn(Storage.prototype, 'setItem').mockImplementation((key, value) => {
    if (key.endsWith('.earlier')) throw new DOMException('full', 'QuotaExceededError');
    setItem(key, value);
  });
  session.replace(session.exercise.starter);
  session.edit('// more');
  expect([session.isSaved, openLock().code]).toEqual([false, '// mine']);
});

test('each shared link keeps its own edits', () => {
  openLink('a').edit('// of a');
  openLink('b').edit('// of b');
  expect([openLink('a').code, openLink('b').code]).toEqual(['// of a', '// of b']);
});

test('edits that are stored under the single key for links open, also after edits to another link', () => {
  localStorage.setItem('tabkeeper.code.1.shared', 'a\n// of a');
  openLink('b').edit('// of b');
  expect(openLink('a').code).toBe('// of a');
  openLink('a').edit('// more');
  expect([openLink('a').code, openLink('a').earlierDrafts]).toEqual(['// more', []]);
});

test('says so if the browser refuses to store a draft, and keeps the code', () => {
  vi.spyOn(Storage.prototype, 'setItem').mockImplementation(() => {
    throw new DOMException('full', 'QuotaExceededError');
  });
  const session = new CodeSession(exercise('lock'), null, passing);
  session.edit('// mine');
  expect([session.code, session.isSaved]).toEqual(['// mine', false]);
});

test('only a whole search of the visitor’s own code solves an exercise', async () => {
  const failure = { message: 'Deadlock', run: 2, faultCount: 1, account: ACCOUNT };
  const herd = exercise('herd');
  await new CodeSession(herd, null, passing).start('run');
  await new CodeSession(herd, { link: 'a', code: '', seed: 1 }, passing).start('search');
  await new CodeSession(herd, null, () => Promise.resolve({ ...PASS, failure })).start('search');
  expect(progress.isSolved('herd')).toBe(false);
  await new CodeSession(herd, null, passing).start('search');
  expect(progress.isSolved('herd')).toBe(true);
  expect(localStorage.getItem('tabkeeper.code.1.solved')).toBe('herd');
});

test('a shared link searches with its own seed', async () => {
  const sandbox = vi.fn(passing);
  await new CodeSession(exercise('lock'), { link: 'a', code: 'b', seed: 42 }, sandbox).start(
    'search',
  );
  expect(sandbox.mock.lastCall?.[0]).toMatchObject({ code: 'b', options: { seed: 42 } });
});

test('a result that arrives after Cancel is dropped', async () => {
  const session = new CodeSession(exercise('lock'), null, passing);
  const started = session.start('search');
  session.cancel();
  await started;
  expect(session.state.type).toBe('cancelled');
});

test('a crash is blamed on the code during a run and after a forced stop, but not after a result', async () => {
  await new CodeSession(exercise('lock'), null, () => Promise.resolve(INVALID_RESULT)).start('run');
  expect(takeCrashMark()).toBe(true);
  await new CodeSession(exercise('lock'), null, passing).start('run');
  expect(takeCrashMark()).toBe(false);
});

test('an invalid film becomes a message', async () => {
  const recording = { ...RECORDING, film: '<script>' };
  const session = new CodeSession(exercise('lock'), null, () =>
    Promise.resolve({ ...PASS, recording }),
  );
  await session.start('run');
  expect(session.state).toMatchObject({ type: 'problem', title: 'The result cannot be shown' });
});

test('each step marks the lines that clients wait on, and only a fault is red', () => {
  const replay = new Replay(RECORDING, []);
  const marks = Array.from({ length: 5 }, () => {
    replay.step('next', 'decision');
    return replay.lineMarks.map(
      ({ line, clients, isFailed }) => `${line}${isFailed ? '!' : ''} ${clients.join()}`,
    );
  });
  expect(marks).toEqual([
    ['4 Alice'],
    ['4 Alice,Bob'],
    ['4 Alice', '9 Bob'],
    ['4! Alice', '9 Bob'],
    ['9 Bob'],
  ]);
});

test('playback shows every step of the account long enough to read, and skips idle time', () => {
  const replay = new Replay(RECORDING, ACCOUNT);
  const shownMs = [0, 0, 0];
  replay.play();
  while (replay.cluster.playhead.isPlaying) {
    shownMs[replay.stepIndex] = (shownMs[replay.stepIndex] ?? 0) + 20;
    replay.frame(20);
  }
  expect(replay.stepIndex).toBe(2);
  expect(shownMs[0]).toBeGreaterThanOrEqual(1_750);
  expect(shownMs[1]).toBeGreaterThanOrEqual(2_000);
  expect(shownMs[1]).toBeLessThan(3_000);
});
