/** At any moment, the lab shows only what has happened up to then. */

import { expect, test } from 'vitest';
import { page } from 'vitest/browser';
import { createInitialRun } from '../../src/inspect/runs/initialRun.ts';
import { playScenes, type ScriptScene } from '../../src/extras/lab/scenes/scenes.ts';
import { playedLab, showLab } from './harness/playedLab.ts';

const scene = (...lines: readonly string[]): ScriptScene =>
  lines.map((text) => ({ number: 0, kind: 'do', text }));

/** Plays these scenes after Alice has connected to server 1 of three. */
const playWithAlice = (...scenes: readonly ScriptScene[]) =>
  playScenes({
    ensemble: { number: 0, kind: 'do', text: 'ensemble 3 seed=10' },
    scenes: [
      scene(
        'start 1 2 3',
        'until everybody serves',
        'client Alice 1',
        'until Alice is at server 1',
      ),
      ...scenes,
    ],
  });

test('a reply that arrived just before a command is shown', async () => {
  const { run, scenes } = playWithAlice(
    scene('read Alice /none', 'until not Alice waits'),
    scene('freeze Alice'),
  );
  const position = scenes[1]?.end;
  if (position === undefined) throw new Error('expected three scene ends');
  const lab = playedLab();
  await lab.open(run, undefined, { position, seenMs: position.timeMs });
  expect(lab.clientEvents.slice(0, lab.clientEventCount).at(-1)).toMatchObject({
    event: { type: 'answered', outcome: { kind: 'refused' } },
  });
});

test('a request in flight is shown between its client and the server', async () => {
  const { run, scenes } = playWithAlice(scene('freeze 1', 'create Alice /hello 42'));
  const position = scenes[1]?.end;
  if (position === undefined) throw new Error('expected two scene ends');
  const lab = await showLab();
  await lab.open(run, undefined, { position, seenMs: position.timeMs });
  await expect.element(page.getByTestId('client-mark')).toMatchTextContent('Alice');
  const request = page.getByTestId('client-message');
  lab.show(position.timeMs + 0.05);
  await expect.element(request).toHaveAttribute('title', 'create /hello');
  const sentStyle = request.element().getAttribute('style');
  // The server is frozen, so the request is still there after its arrival time.
  lab.show(position.timeMs + 50);
  await expect.poll(() => request.element().getAttribute('style')).not.toBe(sentStyle);
});

test('any moment of an election reopens at the same position', async () => {
  const lab = playedLab();
  await lab.open(createInitialRun(), undefined, { position: 10, seenMs: 10 });
  for (let atMs = 3.9; atMs < 4.1; atMs += 0.0001) {
    const position = lab.positionAt(atMs);
    lab.show(position);
    expect(lab.position, `${atMs} ms`).toEqual(position);
  }
});

test('a single server serves without an election, and can be crashed', async () => {
  const lab = await showLab();
  await lab.open(createInitialRun({ participantCount: 1 }));
  lab.show(1_000);
  await expect.element(page.getByTestId('member')).toMatchTextContent('standalone');
  await page.getByTestId('crash-leader').click();
  await expect.element(page.getByTestId('member')).toMatchTextContent('Crashed');
});

test('with more servers, all of them appear in the message sequence', async () => {
  const lab = await showLab();
  await page.getByTestId('tab-messages').click();
  await expect.element(page.getByTestId('sequence')).toMatchTextContent('Server 3');
  await lab.open(createInitialRun({ participantCount: 5 }));
  lab.show(100);
  const lanes = page.getByTestId('sequence');
  await expect.element(lanes).toMatchTextContent('Server 5');
});

test('with more servers, playback continues at the chosen speed', async () => {
  const lab = await showLab();
  await page.getByTestId('speed').selectOptions('Real time');
  await lab.open(createInitialRun({ participantCount: 5 }));
  await expect.element(page.getByTestId('speed')).toHaveDisplayValue('Real time');
  expect(lab.cluster.playhead.slowdown).toBe(1);
});

test('messages sent over a cut link wait there, and continue when the link is healed', async () => {
  const lab = await showLab();
  const waiting = (): number => page.getByTestId('message').elements().length;
  await expect.poll(() => lab.cluster.timeline.span?.toMs ?? 0).toBeGreaterThan(600);
  lab.show(600);
  await lab.execute('hold 1 2');
  await lab.execute('hold 1 3');
  lab.show(700.123);
  await expect.poll(waiting).toBeGreaterThan(0);
  await lab.execute('heal');
  lab.show(705.123);
  await expect.poll(waiting).toBe(0);
});
