/** Builds the scripts that a lesson's steps and answers play. */

import type { SceneLine, Script, ScriptScene } from '../scenes/scenes.ts';
import type { Lesson, LessonAnswer, LessonStep } from './lesson.ts';

/** One scene of a script. */
export interface SceneReference {
  readonly script: Script;
  readonly sceneIndex: number;
}

/** Returns the scene of each step. Steps of the same run share one script object. */
export function buildStepScenes({ steps }: Lesson): readonly SceneReference[] {
  let script: { ensemble: SceneLine; scenes: ScriptScene[] } | null = null;
  return steps.map(({ restart, scene }) => {
    if (restart !== null) {
      script =
        script !== null && isReplay(restart)
          ? {
              ensemble: changeSetup(script.ensemble, restart),
              scenes: cutAtCheckpoint(script.scenes),
            }
          : { ensemble: restart, scenes: [] };
    }
    if (script === null) throw new Error('the first step of a lesson must have an ensemble');
    return { script, sceneIndex: script.scenes.push(scene) - 1 };
  });
}

/** Returns the scene that demonstrates an answer to the question in `step`, or null if the answer has none. */
export function buildAnswerScene(
  step: SceneReference,
  { scene, ensemble: own, withoutRule }: LessonAnswer,
): SceneReference | null {
  if (scene.length === 0) return null;
  const setup = own ?? step.script.ensemble;
  const ensemble =
    withoutRule === null
      ? setup
      : changeSetup(setup, { ...setup, text: `replay without=${withoutRule}` });
  const earlier = own === null ? step.script.scenes.slice(0, step.sceneIndex + 1) : [];
  return { script: { ensemble, scenes: [...earlier, scene] }, sceneIndex: earlier.length };
}

/** Every script of the lesson: first its runs, then one for each answer that has a scene. */
export function listScripts(lesson: Lesson): readonly Script[] {
  const steps = buildStepScenes(lesson);
  const answers = steps.flatMap((step, index) =>
    (lesson.steps[index]?.question?.answers ?? []).flatMap(
      (answer) => buildAnswerScene(step, answer) ?? [],
    ),
  );
  return [...new Set([...steps, ...answers].map(({ script }) => script))];
}

/**
 * Whether the step's scene is animated. A step that sets up a new ensemble opens at its end instead, so that the
 * reader does not wait for the servers to start.
 */
export const isAnimated = ({ restart, scene }: LessonStep): boolean =>
  (restart === null || isReplay(restart)) && scene.some(({ kind }) => kind === 'do');

const isReplay = ({ text }: SceneLine): boolean => text.split(' ')[0] === 'replay';

/** Applies the settings of a line such as `replay without=quorum`. An empty value removes the setting. */
function changeSetup(ensemble: SceneLine, replay: SceneLine): SceneLine {
  const changes = replay.text.split(' ').slice(1);
  const names = new Set(changes.map((word) => word.split('=')[0]));
  const kept = ensemble.text.split(' ').filter((word) => !names.has(word.split('=')[0]));
  const added = changes.filter((word) => !word.endsWith('='));
  return { ...replay, text: [...kept, ...added].join(' ') };
}

/**
 * Returns the scenes up to the last checkpoint, or all scenes if there is no checkpoint. Their assertions are
 * switched off, because they were written for the original setup and may not hold in the replay.
 */
function cutAtCheckpoint(scenes: readonly ScriptScene[]): ScriptScene[] {
  const isCheckpoint = ({ kind, text }: SceneLine): boolean =>
    kind === 'do' && text === 'checkpoint';
  const index = scenes.findLastIndex((scene) => scene.some(isCheckpoint));
  const last = scenes[index];
  const kept =
    last === undefined
      ? scenes
      : [...scenes.slice(0, index), last.slice(0, last.findLastIndex(isCheckpoint) + 1)];
  return kept.map((scene) =>
    scene.map((line) =>
      line.kind === 'here' || line.kind === 'always' ? { ...line, kind: 'unchecked' } : line,
    ),
  );
}
