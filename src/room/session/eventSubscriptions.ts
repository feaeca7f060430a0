/**
 * Tracks which events this tab's server must emit: the default topics, plus those that this page or the room subscribes
 * to.
 */

import type { ProbeTopic } from '../../core/ports/probe.ts';

/** Always emitted, since these events are rare. */
const DEFAULT_TOPICS: readonly ProbeTopic[] = [
  'peer',
  'election',
  'zab',
  'storage',
  'connection',
  'session',
  'room',
];
/**
 * Maximum per-request events per second for a page that counts them. Above it, only every second, fourth, eighth ...
 * event is sent.
 */
const COUNTED_EVENTS_PER_SECOND_COUNT = 20_000;

export class EventSubscriptions {
  readonly #changed: (subscriptions: EventSubscriptions) => void;
  #here: readonly ProbeTopic[] = [];
  #inRoom: readonly ProbeTopic[] = [];
  #roomPerSecondCount = 0;

  constructor(changed: (subscriptions: EventSubscriptions) => void) {
    this.#changed = changed;
  }

  get topics(): readonly ProbeTopic[] {
    return [...new Set([...DEFAULT_TOPICS, ...this.#here, ...this.#inRoom])];
  }

  /**
   * The rate limit for per-request events. The limit is high if this page has subscribed, because
   * the page counts the events. Otherwise the room's limit applies, which only has to be enough for
   * display.
   */
  get perSecondCount(): number {
    return this.#here.length > 0 ? COUNTED_EVENTS_PER_SECOND_COUNT : this.#roomPerSecondCount;
  }

  isForThisPage(topic: ProbeTopic): boolean {
    return DEFAULT_TOPICS.includes(topic) || this.#here.includes(topic);
  }

  /** Sets this page's topics in addition to the defaults. */
  setPageTopics(topics: readonly ProbeTopic[]): void {
    this.#here = topics;
    this.#changed(this);
  }

  /** Sets the room's topics and its rate limit for per-request events. */
  setRoomTopics(topics: readonly ProbeTopic[], perSecondCount: number): void {
    this.#inRoom = topics;
    this.#roomPerSecondCount = perSecondCount;
    this.#changed(this);
  }
}
