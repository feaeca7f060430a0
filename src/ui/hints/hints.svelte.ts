/**
 * A newcomer's progress through the hints. The tabs of one browser share it, because one step closes a tab. Only the
 * last room's progress is stored.
 */

import { KeeperError } from '../../core/wire/errorCodes.ts';
import type { TabServer } from '../../platform/browser/tabServer.ts';
import type { MenuAction } from '../design/menuItems.ts';
import { isProjector } from '../shell/theme.ts';
import { tryToKeep } from '../util/siteData.ts';
import {
  describeStep,
  FINAL_HINT,
  findDoneSteps,
  findLeader,
  type HintText,
  listSteps,
  type RoomView,
  type StepName,
} from './hintSteps.ts';

/** Holds `hidden`, or the room's id followed by the steps that are done, separated by spaces. */
const KEY = 'tabkeeper.tour';
const HIDDEN = 'hidden';

export interface Hint extends HintText {
  /** Null after the last step. */
  readonly step: StepName | null;
}

export class Hints {
  readonly steps: readonly StepName[];
  /** Null while hints are off, and until the room has had a leader. */
  readonly current: Hint | null = $derived.by(() => {
    if (!this.#isOn || this.#view === null) return null;
    const step = this.#step;
    return { step, ...(step === null ? FINAL_HINT : describeStep(step, this.#view)) };
  });

  readonly #server: TabServer;
  #isHidden = $state(false);
  #isProjector = $state(isProjector());
  /** Observers and projectors get hints only on request, since their viewers follow a speaker. */
  #isRequested = $state(false);
  #done: readonly string[] = $state.raw([]);
  /** The room when it last had a leader, so that the text does not flicker during an election. */
  #view: RoomView | null = $state.raw(null);
  /** The zxid at which the tree was last read. */
  #checkedZxid: bigint | null = null;
  #isCheckingTree = false;

  readonly #isOn: boolean = $derived.by(() => {
    const { sid, servers } = this.#server.status();
    const isForViewers = this.#isProjector || !servers.includes(sid);
    return !this.#isHidden && (this.#isRequested || !isForViewers);
  });
  readonly #step: StepName | null = $derived.by(
    () => this.steps.find((step) => !this.#done.includes(step)) ?? null,
  );

  constructor(server: TabServer) {
    this.#server = server;
    this.steps = listSteps(server.voterCount, server.right);
  }

  get menuItem(): MenuAction {
    return {
      label: 'Show hints',
      testid: 'show-hints',
      isChecked: this.#isOn,
      onselect: () => (this.#isOn ? this.hide() : this.#show()),
    };
  }

  /** Loads the stored progress and follows other tabs. Returns a function that stops listening. */
  listen(): () => void {
    this.#load();
    const controller = new AbortController();
    const { signal } = controller;
    addEventListener('storage', ({ key }) => key === KEY && this.#load(), { signal });
    // Projector mode announces itself with a resize.
    addEventListener('resize', () => (this.#isProjector = isProjector()), { signal });
    signal.onabort = this.#server.onChange(() => void this.#checkTree());
    void this.#checkTree();
    return () => controller.abort();
  }

  /** Call after each change of the room's members, faults or demo. */
  update(room: Omit<RoomView, 'mayInjectFaults'>): void {
    const { members, faults, hasDemo } = room;
    if (hasDemo) this.complete('demo');
    const previousLeader = findLeader(this.#view?.members ?? [])?.sid ?? null;
    for (const step of findDoneSteps(members, previousLeader, this.#done, faults))
      this.complete(step);
    if (findLeader(members) === undefined) return;
    this.#view = { ...room, mayInjectFaults: this.#server.right === 'control' };
  }

  complete(step: StepName): void {
    if (this.#isHidden || this.#done.includes(step)) return;
    // Another tab may have stored progress that this one has not heard of yet.
    this.#load();
    if (localStorage.getItem(KEY) === HIDDEN) return;
    this.#addDone([step]);
    tryToKeep(KEY, [this.#server.room, ...this.#done].join(' '));
    void this.#checkTree();
  }

  /** Hides the hints in every tab. When the user asks for them again, they start over. */
  hide(): void {
    tryToKeep(KEY, HIDDEN);
    this.#isHidden = true;
    this.#done = [];
  }

  #show(): void {
    if (this.#isHidden) localStorage.removeItem(KEY);
    this.#isRequested = true;
    this.#load();
    if (this.#view !== null) this.update(this.#view);
  }

  #load(): void {
    const [first, ...done] = localStorage.getItem(KEY)?.split(' ') ?? [];
    this.#isHidden = first === HIDDEN && done.length === 0;
    if (this.#isHidden) this.#done = [];
    // Another room in another tab may have replaced the stored progress.
    else if (first === this.#server.room) this.#addDone(done);
  }

  #addDone(steps: readonly string[]): void {
    this.#done = [...this.#done, ...steps.filter((step) => !this.#done.includes(step))];
  }

  /** Reads the root after each write, so a znode counts whichever tab or client creates it. */
  async #checkTree(): Promise<void> {
    if (!this.#isOn || this.#step !== 'replicated') return;
    const { serving, zxid } = this.#server.status();
    if (!serving || this.#isCheckingTree || zxid === this.#checkedZxid) return;
    this.#isCheckingTree = true;
    try {
      const root = await this.#server.clients.pageClient.exists('/');
      this.#checkedZxid = zxid;
      // The root always has the child /zookeeper.
      if (root !== null && root.numChildren > 1) this.complete('replicated');
    } catch (error) {
      // An election drops the connection. The next change of the room triggers another check.
      if (error instanceof KeeperError) return;
      throw error;
    } finally {
      this.#isCheckingTree = false;
    }
    // A write may have arrived in the meantime.
    void this.#checkTree();
  }
}
