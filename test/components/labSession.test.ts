/** The Lab page keeps the user's run: across a reload, and whenever another run replaces it. */

import { beforeEach, expect, test } from 'vitest';
import { page } from 'vitest/browser';
import { createInitialRun } from '../../src/inspect/runs/initialRun.ts';
import { parseSharedRun, type SharedRun } from '../../src/extras/lab/sharedRun.ts';
import { readIncidentIntro } from '../../src/extras/lab/pages/lab/incidentIntro.ts';
import type { LabSession } from '../../src/extras/lab/pages/lab/labSession.svelte.ts';
import { CURRENT_RUN_KEY, RECENT_RUNS_KEY } from '../../src/extras/lab/pages/lab/saved/runStore.ts';
import { playedSession, showLabPage } from './harness/playedLab.ts';
import { drawn } from './harness/shown.svelte.ts';

const storages = { tab: sessionStorage, browser: localStorage };
const FIVE_SERVERS = parseSharedRun('tabkeeper run 1\nensemble 5 seed=3\n@0 start 1 2 3 4 5');
const members = page.getByTestId('member');
const undo = page.getByRole('button', { name: 'Undo' });

beforeEach(() => {
  sessionStorage.removeItem(CURRENT_RUN_KEY);
  localStorage.removeItem(RECENT_RUNS_KEY);
});

const commandsOf = ({ lab }: LabSession): string[] =>
  lab.run.commands.map(({ command }) => command);

/** Crashes the leader at 500 ms, watches until 900 ms and goes back to 700 ms. */
async function startWithCrash(session = playedSession(storages)): Promise<LabSession> {
  await session.start(null);
  const { lab } = session;
  await lab.open(lab.run, undefined, { position: 500, seenMs: 500 });
  await lab.execute('crash 3');
  lab.show(900);
  await expect.poll(() => lab.seenMs).toBe(900);
  lab.show(700);
  return session;
}

function expectCrashRun(session: LabSession): void {
  const { cluster, seenMs } = session.lab;
  expect(commandsOf(session)).toEqual(['start 1 2 3', 'crash 3']);
  expect([cluster.playhead.momentMs, seenMs, cluster.playhead.isPlaying]).toEqual([
    700,
    900,
    false,
  ]);
}

test('the next page load continues the run, paused at the same moment', async () => {
  (await startWithCrash()).save();
  const reloaded = playedSession(storages);
  await reloaded.start(null);
  expectCrashRun(reloaded);
  expect([reloaded.undoable, reloaded.listRecent()]).toEqual([null, []]);
});

test('Undo brings the run back after several replacements, even without storage', async () => {
  const session = await startWithCrash(playedSession(null));
  showLabPage(session);
  await expect.element(page.getByTestId('unsaved')).toBeVisible();
  await session.openNew(createInitialRun({ participantCount: 5 }));
  await page.getByTestId('break-a-rule').click();
  await page.getByTestId('rule-majority').click();
  await page.getByTestId('rule-off').click();
  await expect.poll(() => members.elements().length).toBe(4);
  await undo.click();
  await expect.poll(() => session.isOpening).toBe(false);
  expectCrashRun(session);
});

test('a run from an incident says what to press until it is played', async () => {
  const session = await startWithCrash(playedSession(null));
  showLabPage(session);
  expect(readIncidentIntro('#run=abc&incident=constructor')).toBeNull();
  session.lab.cluster.playhead.pause();
  session.introduce(readIncidentIntro('#run=abc&incident=pause') ?? { title: 'No intro' });
  const headline = page.getByTestId('why-now');
  await expect.element(headline).toMatchTextContent(/Press Play to freeze a server.*Alice/);
  session.lab.toggle();
  await expect.element(headline).not.toMatchTextContent('Press Play');
});

test('a replaced run stays among the recent runs after the offer to undo has gone', async () => {
  const session = await startWithCrash();
  await session.openNew(createInitialRun());
  expect(session.undoable).not.toBeNull();
  await session.lab.execute('freeze 1');
  session.save();
  expect(session.undoable).toBeNull();
  const [recent, ...others] = session.listRecent();
  if (recent === undefined) throw new Error('expected a recent run');
  expect(others).toEqual([]);
  await session.restore(recent);
  expectCrashRun(session);
  expect(session.undoable?.run.commands.at(-1)?.command).toBe('freeze 1');
});

test('a shared link shows no other run while it opens, and the tab’s run can be brought back', async () => {
  (await startWithCrash()).save();
  const session = playedSession(storages);
  let finishReading = (_: SharedRun): void => {};
  const starting = session.start(new Promise((resolve) => (finishReading = resolve)));
  showLabPage(session);
  await drawn();
  await expect.element(page.getByTestId('opening')).toBeInTheDocument();
  expect([members.elements(), session.lab.cluster.timeline.span]).toEqual([[], null]);

  finishReading(FIVE_SERVERS);
  await starting;
  await expect.poll(() => members.elements().length).toBe(5);
  await undo.click();
  await expect.poll(() => session.isOpening).toBe(false);
  expectCrashRun(session);
});

test('a damaged link is reported, and leaves the tab’s run in place', async () => {
  (await startWithCrash()).save();
  const session = playedSession(storages);
  expect(await session.start(Promise.reject(new Error('This link is damaged.')))).toBe(false);
  expect(session.error).toBe('This link is damaged.');
  expectCrashRun(session);
});

test('a stored run that the simulator refuses is reported, and gives way to a new one', async () => {
  (await startWithCrash()).save();
  const stored = sessionStorage.getItem(CURRENT_RUN_KEY) ?? '';
  sessionStorage.setItem(CURRENT_RUN_KEY, stored.replace('seed=7', 'seed=7 without=gravity'));
  const session = playedSession(storages);
  await session.start(null);
  expect([session.hasRun, commandsOf(session)]).toEqual([true, ['start 1 2 3']]);
  expect(session.error).toContain('gravity');
});
