/**
 * Passes the room's earlier events (its _past_) from older tabs to newer tabs. These events go only
 * to the page's timeline, never to event listeners. So a test that waits for an event sees no old
 * events. A member without a timeline does not participate.
 */

import { readOrNull } from '../../../core/wire/fieldCodec.ts';
import type { TabId } from '../../membership/signalling/messages.ts';
import { PastDonor } from './pastDonor.ts';
import { PastFetcher } from './pastFetcher.ts';
import {
  type Offer,
  offerField,
  type PastStore,
  type PastWorld,
  replyField,
  requestField,
  WAIT,
} from './pastProtocol.ts';

export class PastExchange {
  readonly #world: PastWorld;
  readonly #fetcher: PastFetcher;
  #store: PastStore | null = null;
  #donor: PastDonor | null = null;

  constructor(world: PastWorld) {
    this.#world = world;
    this.#fetcher = new PastFetcher(world);
  }

  /**
   * Call before subscribing to other tabs' events. The subscription message also tells them that
   * this tab can supply earlier events.
   */
  start(store: PastStore): void {
    this.#store = store;
    this.#donor = new PastDonor(this.#world, store);
    this.#fetcher.start(store);
  }

  get offer(): Offer | undefined {
    if (this.#store === null || !this.#isVoter) return undefined;
    const openForMs = this.#world.nowMs() - this.#fetcher.openedMs;
    return { openForMs, commitCount: this.#store.countCommits() };
  }

  /**
   * While this tab loads the room's earlier events, the time at which it opened, on the event
   * clock. The loaded events end there. Null if nothing is loading.
   */
  get loadingUntilMs(): number | null {
    return this.#fetcher.isLoading ? this.#fetcher.openedMs : null;
  }

  /** Call for each subscription from another tab, even if that tab offers no earlier events. */
  offered(tab: TabId, sid: number, json: unknown): void {
    this.#fetcher.offered(tab, sid, readOrNull(offerField, json));
  }

  received(tab: TabId, json: unknown): void {
    if (json === WAIT) return this.#fetcher.keepWaiting(tab);
    const reply = readOrNull(replyField, json);
    if (reply !== null) return this.#fetcher.received(tab, reply);
    const request = readOrNull(requestField, json);
    // Ignore the request while this tab is still fetching earlier events itself. The other tab
    // fetches only once, so it would keep an incomplete set. It will repeat its request.
    if (request !== null && this.#isVoter && !this.#fetcher.isPending)
      this.#donor?.asked(tab, request);
  }

  tabGone(tab: TabId): void {
    this.#fetcher.tabGone(tab);
    this.#donor?.tabGone(tab);
  }

  get #isVoter(): boolean {
    return this.#world.isVoter(this.#world.sid);
  }
}
