/**
 * Decides which run the Lab page shows. Every replacement of the run goes through here, so that the old run is saved
 * first and can be brought back.
 */

import { errorMessage } from '../../../../core/base/errors.ts';
import { type Branches, createBranches } from '../../branches.ts';
import { formatRun } from '../../../../inspect/runs/formatRun.ts';
import { createInitialRun } from '../../../../inspect/runs/initialRun.ts';
import { findRuleForRun } from '../../rules/rules.ts';
import type { Run } from '../../../../inspect/runs/run.ts';
import type { SharedRun } from '../../sharedRun.ts';
import type { HeadlineMessage } from '../../../../events/narration/index.ts';
import type { LabState, RunView } from './labState.svelte.ts';
import type { RunStore } from './saved/runStore.ts';
import type { SavedRun } from './saved/savedRun.ts';

const OTHER_VERSION =
  'This run was recorded with another version of Tabkeeper and plays differently here. It may not show what its author saw.';

/**
 * The slowdown factor for a run with an introduction. Such a run lasts several simulated seconds, which would take
 * too long at the usual speed.
 */
const INTRO_SLOWDOWN = 10;

interface Intro {
  readonly message: HeadlineMessage;
  readonly branches: Branches;
  readonly seenMs: number;
}

export class LabSession {
  readonly lab: LabState;
  /** False until the first run is ready to be shown. */
  hasRun = $state(false);
  /** Why a run could not be opened, or a warning about the run that was opened. */
  error: string | null = $state(null);
  /** True if a reload would lose the user's work. */
  isUnsaved = $state(false);

  readonly #store: RunStore;
  #openingCount = $state(0);
  /** The run on screen, as it was last saved. */
  #saved: SavedRun | null = null;
  #replaced: SavedRun | null = $state.raw(null);
  /**
   * The value of `lab.branches` when the run was opened. Every command replaces that object. So as
   * long as the two are identical, the user has not changed the run.
   */
  #opened: Branches | null = $state.raw(null);
  #isExample = false;
  #intro: Intro | null = $state.raw(null);

  /** `lab` must not have a run yet. */
  constructor(lab: LabState, store: RunStore) {
    this.lab = lab;
    this.#store = store;
  }

  get isOpening(): boolean {
    return this.#openingCount > 0;
  }

  /** The run that was replaced, which Undo brings back. Null once the user has changed the new run. */
  get undoable(): SavedRun | null {
    return this.lab.branches === this.#opened ? this.#replaced : null;
  }

  /** A message that replaces the headline until the run is played or changed. */
  get intro(): HeadlineMessage | null {
    const { branches, seenMs } = this.lab;
    const intro = this.#intro;
    return intro?.branches === branches && seenMs <= intro.seenMs ? intro.message : null;
  }

  /** Shows `message` as the headline of the run that was just opened. */
  introduce(message: HeadlineMessage): void {
    const { branches, seenMs, cluster } = this.lab;
    this.#intro = { message, branches, seenMs };
    cluster.playhead.slowdown = INTRO_SLOWDOWN;
  }

  /** Opens the first run: the one from a link, else this tab's saved run, else a new one. Returns whether the link opened. */
  async start(linked: Promise<SharedRun> | null): Promise<boolean> {
    const saved = this.#store.loadCurrent();
    if (linked !== null) {
      this.#replaced = saved !== null && isWorthKeeping(saved) ? saved : null;
      if (await this.openShared(linked)) return true;
    }
    const linkError = this.error;
    const isRestored = saved !== null && (await this.restore(saved));
    const firstError = linkError ?? this.error;
    if (!isRestored) await this.openNew(createInitialRun());
    this.error = firstError ?? this.error;
    return false;
  }

  /** Plays a run from its start. An example can be opened again at any time, so it is not kept among the recent runs. */
  async openNew(run: Run, isExample = false): Promise<void> {
    if (await this.#open(run, createBranches(run), null, { isExample })) this.lab.autoplay();
  }

  /** Returns false, with `error` set, if the run cannot be opened. */
  async openShared(reading: Promise<SharedRun>): Promise<boolean> {
    let shared: SharedRun;
    this.#openingCount++;
    try {
      shared = await reading;
    } catch (error) {
      this.error = errorMessage(error);
      return false;
    } finally {
      this.#openingCount--;
    }
    const { run, position, isAsWritten } = shared;
    const view = position && { position, seenMs: position.timeMs };
    if (!(await this.#open(run, createBranches(run), view))) return false;
    if (!isAsWritten) this.error = OTHER_VERSION;
    if (view === null) this.lab.autoplay();
    return true;
  }

  restore(saved: SavedRun): Promise<boolean> {
    this.#replaced = null;
    return this.#open(saved.run, saved.branches, saved.view, { saved });
  }

  dismissUndo(): void {
    this.#replaced = null;
  }

  /** The recent runs other than the one on screen, newest first. */
  listRecent(): readonly SavedRun[] {
    const shown = formatRun(this.lab.run);
    return this.#store
      .listRecent()
      .filter(
        ({ run, savedAtMs }) => savedAtMs !== this.#saved?.savedAtMs || formatRun(run) !== shown,
      );
  }

  /** Saves the run and the moment on screen. */
  save(): void {
    if (this.hasRun && !this.isOpening) this.#save();
  }

  /** Makes the next page load start a new run. */
  forgetCurrent(): void {
    this.#store.clearCurrent();
  }

  /** Saves the run. Returns it, or null if it is not worth keeping, such as an unchanged example. */
  #save(): SavedRun | null {
    const { run, branches, view } = this.lab;
    const saved = { run, branches, view, savedAtMs: Date.now() };
    const isKept = !(this.#isExample && branches === this.#opened) && isWorthKeeping(saved);
    this.isUnsaved = !this.#store.saveCurrent(saved) && isKept;
    if (isKept) this.#store.addRecent(saved, this.#saved);
    this.#saved = saved;
    return isKept ? saved : null;
  }

  async #open(
    run: Run,
    branches: Branches,
    view: RunView | null,
    { isExample = false, saved = null }: { isExample?: boolean; saved?: SavedRun | null } = {},
  ): Promise<boolean> {
    const { lab } = this;
    const isReplacing = this.hasRun && !this.isOpening;
    const replaced = (isReplacing ? this.#save() : null) ?? this.#replaced;
    this.#openingCount++;
    await lab.open(run, branches, view);
    this.#openingCount--;
    // The page reports this error once, as a notice that can be dismissed.
    this.error = lab.error;
    lab.error = null;
    if (this.error !== null) return false;
    this.hasRun = true;
    this.#replaced = replaced;
    this.#opened = branches;
    this.#isExample = isExample;
    this.#saved = saved;
    this.#save();
    return true;
  }
}

/** False for a run that the menus can produce again: a new cluster or a rule's example, with no commands added. */
function isWorthKeeping({ run, branches }: SavedRun): boolean {
  if (branches.all.length > 1 || run.disks !== undefined) return true;
  const { participantCount, pace } = run.setup;
  const isNew = formatRun(run) === formatRun(createInitialRun({ participantCount, pace }));
  return !isNew && findRuleForRun(run) === null;
}
