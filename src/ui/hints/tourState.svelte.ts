/** The state of the tour: the steps completed in any tab of this browser, and the next one to try. */

import { assert } from '../../core/base/assert.ts';
import type { TabServer } from '../../platform/browser/tabServer.ts';
import { parseRoomLink } from '../../room/membership/roomLink.ts';
import { type Deed, onDeed } from '../state/deeds.ts';
import { isTourHidden } from './tourHidden.ts';
import {
  hideTour,
  onTourWritten,
  rememberSteps,
  rememberWatched,
  stepsSeen,
  watchedNode,
} from './tourMemory.ts';
import { type StepName, toDataOf, type TourStep, tourSteps } from './tourSteps.ts';
import { TourWitness } from './tourWitness.ts';

export type TourServer = Pick<TabServer, 'onEvents' | 'shareUrl' | 'voterCount'>;

export class TourState {
  hidden = $state(false);
  /** The last step completed while this page was open. */
  last: TourStep | null = $state.raw(null);
  readonly steps: readonly TourStep[];
  /** The step that the user has chosen, or else the first one that is not completed. */
  readonly step: TourStep | null = $derived.by(
    () => this.#chosen ?? this.steps.find(({ name }) => !this.isSeen(name)) ?? null,
  );
  /** The node with a watch that has not fired yet. This is half of the step `watched`. */
  readonly watched: string | null = $derived.by(() =>
    this.step?.name === 'watched' ? this.#watched : null,
  );
  readonly leadsTo: TourStep['leadsTo'] = $derived.by(() =>
    this.watched === null ? (this.step?.leadsTo ?? null) : toDataOf(this.watched),
  );
  readonly witness = new TourWitness((step) => this.#completed(step));
  readonly #server: TourServer;
  readonly #room: string;
  #seen: readonly string[] = $state.raw([]);
  #chosen: TourStep | null = $state.raw(null);
  #watched: string | null = $state(null);
  /** The watch was set in this tab, so it ends with it. */
  #isWatchOurs = false;

  constructor(server: TourServer) {
    this.#server = server;
    this.#room = roomOf(server.shareUrl);
    this.steps = tourSteps(server.voterCount);
    this.#seen = stepsSeen(this.#room);
    this.#watched = watchedNode(this.#room);
  }

  get seenCount(): number {
    return this.steps.filter(({ name }) => this.isSeen(name)).length;
  }

  isSeen(name: StepName): boolean {
    return this.#seen.includes(name);
  }

  choose(step: TourStep): void {
    this.#chosen = step;
  }

  /** Hides the tour in every tab, until the user asks for it again. */
  hide(): void {
    hideTour();
    this.hidden = true;
  }

  /** Starts to listen. Returns a function that stops it. */
  listen(): () => void {
    const stops = [
      this.#server.onEvents((records) => {
        for (const record of records) this.witness.read(record);
      }),
      onDeed((deed) => this.#hear(deed)),
      onTourWritten(() => this.#readAgain()),
    ];
    addEventListener('pagehide', this.#leave);
    return () => {
      removeEventListener('pagehide', this.#leave);
      for (const stop of stops) stop();
    };
  }

  #hear(deed: Deed): void {
    this.witness.hear(deed);
    if (deed.type === 'watchSet') this.#watch(deed.path);
    else if (deed.type === 'watchFired') this.#watch(null);
  }

  #watch(path: string | null): void {
    this.#isWatchOurs = path !== null;
    this.#watched = path;
    rememberWatched(this.#room, path);
  }

  readonly #leave = (): void => {
    if (this.#isWatchOurs) rememberWatched(this.#room, null);
  };

  #completed(step: StepName): void {
    if (this.isSeen(step)) return;
    this.#addSeen([step]);
    rememberSteps(this.#room, this.#seen);
  }

  #readAgain(): void {
    this.hidden = isTourHidden();
    this.#watched = watchedNode(this.#room);
    this.#addSeen(stepsSeen(this.#room));
  }

  #addSeen(names: readonly string[]): void {
    const fresh = this.steps.filter(({ name }) => names.includes(name) && !this.isSeen(name));
    if (fresh.length === 0) return;
    this.#seen = [...this.#seen, ...fresh.map(({ name }) => name)];
    this.last = fresh.at(-1) ?? null;
    this.#chosen = null;
  }
}

function roomOf(url: string): string {
  const parsed = parseRoomLink(url);
  assert(parsed.kind === 'room', 'a room has a link that leads to it');
  return parsed.link.room;
}
