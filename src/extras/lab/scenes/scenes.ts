/**
 * Plays a script of scenes, which mix commands with waits such as `until server 3 leads`. The result is an ordinary run
 * with timed commands, and a record of each scene.
 */

import type { Zxid } from '../../../core/wire/ids.ts';
import { type RunPosition, Playback } from '../playback.ts';
import { parseSetup } from '../runText.ts';
import type { Pace, Run, RunSetup } from '../../../inspect/runs/run.ts';
import { RunTextError, unknownClientMessage } from '../runTextError.ts';
import { parseCondition } from './conditions.ts';
import { useResource } from './resource.ts';
import { SceneObserver } from './sceneObserver.ts';
import { type SceneSnapshot, SnapshotRecorder } from './snapshots.ts';
import { findVariable } from './variables.ts';

/** A line of a script, with its line number. */
export interface SceneLine {
  readonly number: number;
  /**
   * - `do`: an action.
   * - `here`: a condition that must hold with the script's own seed.
   * - `always`: a condition that must hold with every seed.
   * - `unchecked`: a condition that a replay does not check. The line remains because checking advances the time
   *   slightly, and the replay must keep the original run's timing.
   * - `variables`: a list of variable names that must exist.
   */
  readonly kind: 'do' | 'here' | 'always' | 'unchecked' | 'variables';
  readonly text: string;
}

export type ScriptScene = readonly SceneLine[];

export interface Script {
  /** The setup line, in the same form as in a run: `ensemble 3 seed=7`. */
  readonly ensemble: SceneLine;
  readonly scenes: readonly ScriptScene[];
}

export interface PlayedScript {
  readonly run: Run;
  readonly scenes: readonly PlayedScene[];
}

export interface PlayedScene {
  readonly end: RunPosition;
  /**
   * The snapshots at the scene's start, at each moment when something other than a heartbeat happened, and at its
   * end.
   */
  readonly snapshots: readonly SceneSnapshot[];
  /** The latest proposal of the run so far. */
  readonly newestZxid: Zxid | null;
}

/**
 * A scene ends this long after its last event, so that the page shows the event's effect. The delay is shortened if it
 * would come close to the next event.
 */
const SCENE_TAIL_MS = 0.01;

/** Timeout for `until`. Failed elections back off to at most a minute, so a longer wait would not help. */
const UNTIL_TIMEOUT_MS: Readonly<Record<Pace, number>> = { quick: 60_000, real: 600_000 };

/** Maximum number of snapshots during a scene. A scene that reaches the limit gets only one more, at its end. */
const MAX_SNAPSHOTS_COUNT = 1_000;

/**
 * `seedOffset` is added to the script's seed. Unless it is 0, only `always` conditions are checked and no snapshots are
 * taken.
 * @throws RunTextError that names the line
 */
export function playScenes({ ensemble, scenes }: Script, seedOffset = 0): PlayedScript {
  const player = withLineNumber(ensemble, () => {
    const setup = parseSetup(ensemble.text);
    return new ScenePlayer({ ...setup, seed: setup.seed + seedOffset }, seedOffset === 0);
  });
  const played = scenes.map((scene) => player.play(scene));
  return { run: player.run, scenes: played };
}

function withLineNumber<Value>({ number }: SceneLine, read: () => Value): Value {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof RunTextError)) throw error;
    throw new RunTextError(`Line ${number}: ${error.message}`);
  }
}

class ScenePlayer {
  readonly #observer = new SceneObserver();
  readonly #playback: Playback;
  readonly #setup: RunSetup;
  readonly #isOwnSeed: boolean;
  readonly #recorder: SnapshotRecorder;
  #snapshots: SceneSnapshot[] = [];
  /** The observer's activity count at the latest snapshot. */
  #activityCount = 0;
  #sceneStartMs = 0;

  constructor(setup: RunSetup, isOwnSeed: boolean) {
    this.#setup = setup;
    this.#isOwnSeed = isOwnSeed;
    this.#playback = new Playback({ setup, commands: [] }, this.#observer);
    this.#recorder = new SnapshotRecorder(this.#playback.world.ensemble, this.#observer);
  }

  get run(): Run {
    return this.#playback.run;
  }

  play(scene: ScriptScene): PlayedScene {
    this.#snapshots = this.#snapshots.slice(-1);
    // Advance the time, so that the previous scene's end does not include this scene's commands.
    if (this.#playback.position.commandCount > 0) this.#finishInstant();
    this.#observer.beginScene();
    this.#recorder.beginScene();
    this.#sceneStartMs = this.#nowMs;
    for (const line of scene) withLineNumber(line, () => this.#playLine(line));
    this.#finishInstant();
    this.#takeSnapshot();
    const { newestZxid } = this.#observer;
    return { end: this.#playback.position, snapshots: this.#snapshots, newestZxid };
  }

  #playLine({ kind, text }: SceneLine): void {
    if (kind === 'do') this.#execute(text);
    else if (kind === 'variables') for (const name of text.split(' ')) findVariable(name);
    else if (kind === 'always' || (kind === 'here' && this.#isOwnSeed)) this.#check(text);
    else if (this.#isOwnSeed) this.#finishInstant();
    this.#snapshotIfActive();
  }

  #execute(text: string): void {
    const [verb = '', ...words] = text.split(' ');
    const rest = words.join(' ');
    if (verb === 'until') this.#until(rest);
    else if (verb === 'wait') this.#wait(Number(rest));
    else if (verb === 'job' || verb === 'file' || verb === 'fencedFile') {
      if (rest === '') throw new RunTextError(`expected a name after "${verb}".`);
      this.#observer.resource = { kind: verb, name: rest, uses: [] };
      this.#takeSnapshot();
    } else if (verb === 'work') this.#work(rest);
    else if (text !== 'checkpoint') this.#playback.do(text);
  }

  #work(name: string): void {
    const { resource, clients } = this.#observer;
    const client = clients.get(name);
    if (resource === null) {
      throw new RunTextError('there is nothing to work on. Add a "job" or a "file" first.');
    }
    if (client === undefined) throw new RunTextError(unknownClientMessage(name));
    this.#observer.resource = useResource(resource, name, client.token);
    this.#takeSnapshot();
  }

  #takeSnapshot(): void {
    if (!this.#isOwnSeed) return;
    this.#activityCount = this.#observer.activityCount;
    if (this.#snapshots.at(-1)?.timeMs === this.#nowMs) this.#snapshots.pop();
    this.#snapshots.push(this.#recorder.take(this.#nowMs));
  }

  #snapshotIfActive(): void {
    const hasChanged = this.#activityCount !== this.#observer.activityCount;
    if (hasChanged && this.#snapshots.length < MAX_SNAPSHOTS_COUNT) this.#takeSnapshot();
  }

  /**
   * Plays the remaining events at the current time, so that they belong to this scene, and then advances the clock
   * slightly.
   */
  #finishInstant(): void {
    const { time } = this.#playback.world;
    while (time.nextEventMs() <= time.nowMs) time.step();
    time.advanceTo(Math.min(time.nowMs + SCENE_TAIL_MS, (time.nowMs + time.nextEventMs()) / 2));
  }

  #check(text: string): void {
    this.#finishInstant();
    if (this.#compile(text)()) return;
    throw new RunTextError(`this condition does not hold in the run: ${text}.`);
  }

  #until(text: string): void {
    const timeoutMs = UNTIL_TIMEOUT_MS[this.#setup.pace];
    const holds = this.#compile(text);
    const isDone = (): boolean => {
      this.#snapshotIfActive();
      return holds();
    };
    if (this.#playback.world.time.runUntil(isDone, timeoutMs)) return;
    throw new RunTextError(`this does not happen within ${timeoutMs / 1_000} s: ${text}.`);
  }

  #wait(durationMs: number): void {
    if (!(durationMs > 0 && durationMs <= UNTIL_TIMEOUT_MS[this.#setup.pace])) {
      throw new RunTextError('write how many milliseconds to wait, as in "wait 50".');
    }
    const endMs = this.#nowMs + durationMs;
    while (!this.#playback.playUntil(endMs, 1)) this.#snapshotIfActive();
  }

  /** Returns a function that evaluates the condition at the current time. */
  #compile(text: string): () => boolean {
    const { world: lab } = this.#playback;
    const holds = parseCondition(text, lab.serverCount);
    return () =>
      holds({ lab, observer: this.#observer, passedMs: this.#nowMs - this.#sceneStartMs });
  }

  get #nowMs(): number {
    return this.#playback.world.time.nowMs;
  }
}
