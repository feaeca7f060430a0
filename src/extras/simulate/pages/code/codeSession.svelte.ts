/** One exercise or shared link in the editor: its code, and the state of its latest run. */

import type { Exercise } from '../../exercises/exercises.ts';
import type { SimulateOptions } from '../../results.ts';
import { progress as course } from '../../../lab/pages/learn/progress.svelte.ts';
import type { EarlierDraft, StoredDraft } from '../../../../ui/base/util/storedDraft.ts';
import { markRunning, markStopping, openDraft, openSharedDraft } from './drafts.ts';
import { Replay } from './replay/replay.svelte.ts';
import type { Job, Problem, Progress, Result } from './sandbox/messages.ts';
import { INVALID_RESULT, type Outcome, type Supervision } from './sandbox/supervise.ts';

const RUN_COUNT = 1_000;
const FIRST_SEED = 1;

export type Sandbox = (job: Job, supervision: Supervision) => Promise<Outcome | null>;

/** Code that came from a link. `link` is the link's content. */
export interface SharedSource {
  readonly link: string;
  readonly code: string;
  readonly seed: number;
}

export type RunState =
  | { readonly type: 'idle' }
  | { readonly type: 'running'; readonly job: Job; readonly progress: Progress | null }
  | { readonly type: 'cancelled'; readonly runCount: number }
  | ({ readonly type: 'problem'; readonly job: Job } & Problem)
  | (Result & { readonly job: Job; readonly replay: Replay });

export class CodeSession {
  readonly exercise: Exercise;
  readonly shared: SharedSource | null;
  code: string;
  seed: number;
  state: RunState = $state.raw({ type: 'idle' });
  /** False if the browser refused to store the latest change. */
  isSaved = $state(true);
  /** The drafts that a button or another tab has replaced, newest first. */
  earlierDrafts: readonly EarlierDraft[];
  readonly #draft: StoredDraft;
  /** The starter code, or the code from the link. No draft is stored while `code` equals it. */
  readonly #original: string;
  /**
   * The stored draft that `code` was edited from. Saving overwrites the stored text only if it
   * still equals this. Otherwise another tab has changed it, and that text is kept as an earlier
   * draft.
   */
  #base: string | null;
  readonly #sandbox: Sandbox;
  #running: AbortController | null = null;

  constructor(exercise: Exercise, shared: SharedSource | null, sandbox: Sandbox) {
    this.exercise = exercise;
    this.shared = shared;
    this.#sandbox = sandbox;
    this.#draft = shared === null ? openDraft(exercise.id) : openSharedDraft(shared.link);
    this.#original = shared?.code ?? exercise.starter;
    this.#base = this.#draft.read();
    this.code = $state(this.#base ?? this.#original);
    this.earlierDrafts = $state.raw(this.#draft.listEarlier());
    this.seed = $state(shared?.seed ?? FIRST_SEED);
  }

  get options(): SimulateOptions & { readonly runs: number } {
    return { runs: RUN_COUNT, ...this.exercise.options, seed: this.seed };
  }

  /** Whether the code was edited after its latest run, whose line numbers may then be wrong. */
  get isStale(): boolean {
    return 'job' in this.state && this.state.job.code !== this.code;
  }

  edit(code: string): void {
    if (code === this.code) return;
    this.code = code;
    const text = code === this.#original ? null : code;
    this.isSaved = this.#draft.replace(this.#base, text);
    if (this.isSaved) this.#base = text;
    this.earlierDrafts = this.#draft.listEarlier();
  }

  /**
   * Replaces all of the code. The old code is kept as an earlier draft, unless it is the starter or the solution,
   * which the page can show again anyway.
   */
  replace(code: string): void {
    if (code === this.code) return;
    const { starter, solution } = this.exercise;
    if (this.#base !== starter && this.#base !== solution) this.#base = null;
    this.edit(code);
  }

  /** Shows the edits of other tabs. Returns a function that unsubscribes. */
  followOtherTabs(): () => void {
    return this.#draft.follow(() => {
      this.earlierDrafts = this.#draft.listEarlier();
      // Keep code that could not be saved, because the editor has its only copy.
      if (!this.isSaved) return;
      this.#base = this.#draft.read();
      this.code = this.#base ?? this.#original;
    });
  }

  async start(mode: Job['mode']): Promise<void> {
    this.#running?.abort();
    const running = new AbortController();
    this.#running = running;
    const job = { mode, code: this.code, checker: this.exercise.checker, options: this.options };
    this.state = { type: 'running', job, progress: null };
    markRunning(true);
    const outcome = await this.#sandbox(job, {
      signal: running.signal,
      onprogress: (progress) => (this.state = { type: 'running', job, progress }),
    });
    if (outcome === null || running.signal.aborted) return;
    this.#running = null;
    if (outcome.type === 'result') markRunning(false);
    else markStopping();
    this.state = outcome.type === 'problem' ? { ...outcome, job } : openResult(outcome, job);
    const hasPassed = this.state.type === 'result' && this.state.failure === null;
    const isOwnAnswer = this.shared === null && this.exercise.solution !== null;
    if (hasPassed && mode === 'search' && isOwnAnswer) course.solveExercise(this.exercise.id);
  }

  cancel(): void {
    if (this.state.type !== 'running') return;
    this.#running?.abort();
    markStopping();
    this.state = { type: 'cancelled', runCount: this.state.progress?.run ?? 0 };
  }
}

function openResult(result: Result, job: Job): RunState {
  try {
    return { ...result, job, replay: new Replay(result.recording, result.failure?.account ?? []) };
  } catch (error) {
    // The film comes from the sandbox, so any error in reading it means that it is invalid.
    if (!(error instanceof Error)) throw error;
    return { ...INVALID_RESULT, detail: error.message, type: 'problem', job };
  }
}
