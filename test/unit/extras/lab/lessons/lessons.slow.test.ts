/** Everything that a lesson claims is true in its run: with the seed on the page, and with other seeds where it says "always". */

import { describe, expect, it } from 'vitest';
import { sid as toSid } from '../../../../../src/core/wire/ids.ts';
import type { LabClientRecord } from '../../../../../src/extras/lab/labMessages.ts';
import type { LessonStep } from '../../../../../src/extras/lab/lessons/lesson.ts';
import {
  buildStepScenes,
  listScripts,
} from '../../../../../src/extras/lab/lessons/lessonScripts.ts';
import { findMentions, resolveHighlight } from '../../../../../src/extras/lab/lessons/mentions.ts';
import { clientsAfter } from '../../../../../src/extras/lab/pages/lab/clients/clientViews.ts';
import {
  clientMarks,
  parseCommands,
} from '../../../../../src/extras/lab/pages/lab/labClusterModel.ts';
import { Playback } from '../../../../../src/extras/lab/playback.ts';
import {
  type PlayedScript,
  playScenes,
  type SceneLine,
  type Script,
  type ScriptScene,
} from '../../../../../src/extras/lab/scenes/scenes.ts';
import { sampleSize } from '../../../seed.ts';
import { LESSONS } from './readCourse.ts';

/** Each seed replays the whole course. */
const SEED_OFFSETS = Array.from({ length: sampleSize(4, 100) }, (_, index) => index + 1);
const ABSOLUTE_WORDS = /\b(always|never)\b/i;
const MAX_SENTENCES_COUNT = 3;

const playedScripts = new Map<Script, PlayedScript>();

function play(script: Script): PlayedScript {
  const played = playedScripts.get(script) ?? playScenes(script);
  playedScripts.set(script, played);
  return played;
}

/** Each text of the step, with the lines that back it. */
const listClaims = ({ scene, text, question }: LessonStep): readonly [ScriptScene, string][] => [
  [scene, text.join(' ')],
  ...(question?.answers ?? []).map((answer): [ScriptScene, string] => [
    [...scene, ...answer.scene],
    answer.explanation.join(' '),
  ]),
];

/** The page draws the state that a server last reported, which can lag behind its real state. */
function findMisdrawnServers({ run, scenes }: PlayedScript): readonly string[] {
  const reported = new Map<number, string>();
  const playback = new Playback(run, {
    record: ({ sid, event }) => {
      if (event.type === 'state') reported.set(Number(sid), event.state);
    },
    client: () => {},
  });
  return scenes.flatMap(({ end }, index) => {
    playback.playTo(end);
    const { ensemble } = playback.world;
    return ensemble.sids.flatMap((sid) => {
      const state = ensemble.status(sid)?.state;
      const shown = reported.get(Number(sid));
      // A standalone server has no role to report.
      return state === undefined || state === shown || ensemble.sids.length === 1
        ? []
        : [`scene ${index + 1}: server ${sid} is ${state}, but is shown as ${shown}`];
    });
  });
}

const isAlways = ({ kind }: SceneLine): boolean => kind === 'always';

describe.each(LESSONS)('$id', ({ lesson }) => {
  const stepScenes = buildStepScenes(lesson);
  const runs = new Set(stepScenes.map(({ script }) => script));
  const scripts = listScripts(lesson);

  it('makes only true claims about its runs', () => {
    for (const script of scripts) expect(() => play(script)).not.toThrow();
  });

  it('gives a reason for each answer, and simulates each wrong one', () => {
    for (const { text, isRight, scene, explanation } of lesson.steps.flatMap(
      ({ question }) => question?.answers ?? [],
    )) {
      expect(explanation, text).not.toEqual([]);
      expect(isRight || scene.some(({ kind }) => kind === 'do'), text).toBe(true);
    }
  });

  it('has at most three sentences in a step', () => {
    for (const text of lesson.steps.map((step) => step.text.join(' '))) {
      expect(text.split(/[.?!] /).length, text).toBeLessThanOrEqual(MAX_SENTENCES_COUNT);
    }
  });

  it('pauses only when the picture shows the real state of the servers', () => {
    expect([...runs].map(play).flatMap(findMisdrawnServers)).toEqual([]);
  });

  it('mentions and highlights only servers and znodes that are drawn', () => {
    for (const [index, { script, sceneIndex }] of stepScenes.entries()) {
      const { text = [], highlight = null, views = [] } = lesson.steps[index] ?? {};
      const { servers = [], znodes = [] } = play(script).scenes[sceneIndex]?.snapshots.at(-1) ?? {};
      const paths = views.includes('data') ? znodes.map(({ path }) => path) : [];
      const label = text.join(' ');
      for (const named of [findMentions(label, []), resolveHighlight(highlight ?? [], [], null)]) {
        expect(Math.max(0, ...named.servers), label).toBeLessThanOrEqual(servers.length);
        expect(paths, label).toEqual(expect.arrayContaining([...named.paths]));
        if (named.zxids.length > 0 && lesson.steps[index]?.variables.length === 0) {
          expect(views, label).toContain('logs');
        }
      }
    }
  });

  it('draws each client that a step names, and none as connected to a server that has closed its port', () => {
    const untruths = stepScenes.flatMap(({ script, sceneIndex }, index) => {
      const { run, scenes } = play(script);
      const { end, snapshots } = scenes[sceneIndex] ?? expect.unreachable();
      const records: LabClientRecord[] = [];
      const playback: Playback = new Playback(run, {
        record: () => {},
        client: (name, event) => void records.push({ ...playback.position, name, event }),
      });
      playback.playTo(end);
      const commands = parseCommands(playback.run.commands);
      const marks = clientMarks(clientsAfter(records), commands, [], end.timeMs);
      const names = snapshots.at(-1)?.clients.map(({ name }) => name) ?? [];
      const { clients } = findMentions(lesson.steps[index]?.text.join(' ') ?? '', names);
      // A client cannot notice a loss of power at once.
      const hasClosedPort = (sid: number): boolean =>
        playback.world.ensemble.status(toSid(sid)) === null &&
        commands.findLast(({ command }) => 'servers' in command && command.servers.includes(sid))
          ?.command.verb !== 'powerOff';
      return [
        ...clients
          .filter((name) => !marks.some(({ id }) => id === name))
          .map((name) => `${name} is missing`),
        ...marks
          .filter(({ isConnected, server }) => isConnected && hasClosedPort(server))
          .map(({ id }) => `${id} is connected`),
      ].map((untruth) => `step ${index + 1}: ${untruth}`);
    });
    expect(untruths).toEqual([]);
  });

  it.each(SEED_OFFSETS)('keeps its "always" assertions with seed offset %i', (seedOffset) => {
    // An answer repeats the steps before it, so it is played only for assertions of its own.
    const claims = scripts.filter(({ scenes }, index) =>
      (index < runs.size ? scenes.flat() : (scenes.at(-1) ?? [])).some(isAlways),
    );
    for (const script of claims) expect(() => playScenes(script, seedOffset)).not.toThrow();
  });

  it('says "always" or "never" only with an "always" assertion', () => {
    for (const [scene, text] of lesson.steps.flatMap(listClaims)) {
      if (ABSOLUTE_WORDS.test(text)) expect(scene.some(isAlways), text).toBe(true);
    }
  });
});
