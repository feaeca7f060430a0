/** A lesson's table of znodes tells committed values from uncommitted ones, whatever state their server is in. */

import { expect, it } from 'vitest';
import { buildStepScenes } from '../../../../../src/extras/lab/lessons/lessonScripts.ts';
import { playScenes } from '../../../../../src/extras/lab/scenes/scenes.ts';
import type { ZnodeCopy } from '../../../../../src/extras/lab/scenes/snapshots.ts';
import { describeLock } from '../../../../../src/extras/lab/pages/learn/lesson/lockHeadline.ts';
import { LESSONS } from './readCourse.ts';

/** Each server's copy of the first znode at the end of a step. */
function readCopies(id: string, stepIndex: number): readonly ZnodeCopy[] {
  const lesson = LESSONS.find((each) => each.id === id)?.lesson;
  const step = lesson && buildStepScenes(lesson).at(stepIndex);
  if (step === undefined) throw new Error(`the lesson ${id} has no step ${stepIndex}`);
  const snapshot = playScenes(step.script).scenes[step.sceneIndex]?.snapshots.at(-1);
  return snapshot?.znodes[0]?.copies ?? [];
}

it('shows a committed write on a crashed server as committed', () => {
  expect(readCopies('when-done', -1)[2]).toMatchObject({
    logged: { data: '42' },
    isUncommitted: false,
  });
});

it('shows a write that a leader applied when it stepped down as uncommitted', () => {
  expect(readCopies('partition', 2)).toMatchObject([
    { data: '43', isUncommitted: false },
    { data: '43', isUncommitted: false },
    { data: '42', isUncommitted: true },
  ]);
});

it('shows a half-sent write as committed once a new leader has adopted it', () => {
  expect(readCopies('leader-crashes', 1)[0]).toMatchObject({ isUncommitted: true });
  expect(readCopies('leader-crashes', 2)[0]).toMatchObject({ data: '42', isUncommitted: false });
});

it('headlines a lock lesson with who holds the lock', () => {
  const headlines = LESSONS.filter(({ id }) => id === 'paused-worker')
    .flatMap(({ lesson }) => buildStepScenes(lesson))
    .flatMap(({ script, sceneIndex }) => playScenes(script).scenes[sceneIndex]?.snapshots ?? [])
    .flatMap((snapshot) => describeLock(snapshot) ?? []);
  expect(headlines).toEqual(
    expect.arrayContaining([
      'Alice holds the lock.',
      'Alice has lost the lock, and does not know.',
      'Bob holds the lock, and Alice does not know.',
    ]),
  );
});
