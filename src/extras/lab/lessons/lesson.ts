/** A parsed lesson. Types only. */

import type { ScriptScene, SceneLine } from '../scenes/scenes.ts';

export interface Lesson {
  readonly title: string;
  /** One sentence. */
  readonly description: string;
  readonly steps: readonly LessonStep[];
  /** The closing paragraphs. */
  readonly summary: readonly string[];
}

/** The views below the cluster diagram. */
export type LessonView = 'data' | 'logs';

/** One step of a lesson. It plays a scene, and shows text and an optional question. */
export interface LessonStep {
  /** An `ensemble` or `replay` line, if the step starts another run. The first step always has an `ensemble` line. */
  readonly restart: SceneLine | null;
  readonly scene: ScriptScene;
  readonly text: readonly string[];
  readonly question: LessonQuestion | null;
  /**
   * The words of the step's `+ highlight` line. If this is null, the page highlights whatever the
   * step's text mentions.
   */
  readonly highlight: readonly string[] | null;
  /** Classes and methods in Apache ZooKeeper, such as `Leader.tryToCommit`. */
  readonly javaNames: readonly string[];
  readonly variables: readonly string[];
  /** The server whose request processors are drawn. */
  readonly chainSid: number | null;
  readonly views: readonly LessonView[];
}

export interface LessonQuestion {
  readonly text: string;
  /** The id of the lesson that teaches the answer. Null if the question is not scored. */
  readonly taughtBy: string | null;
  readonly answers: readonly LessonAnswer[];
}

export interface LessonAnswer {
  readonly isRight: boolean;
  readonly text: string;
  /** The scene that demonstrates the answer. It continues the lesson's run, unless the answer has its own ensemble. */
  readonly scene: ScriptScene;
  /** The answer's own setup line, such as `ensemble 6 seed=7`, or null to use the lesson's. */
  readonly ensemble: SceneLine | null;
  /** The ZooKeeper rule that is disabled for the whole run, or null. */
  readonly withoutRule: string | null;
  /** The reason why the answer is right or wrong. */
  readonly explanation: readonly string[];
}
