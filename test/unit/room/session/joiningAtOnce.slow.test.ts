/** Browsers that open a new room at about the same time, with slow messages and slow storage. */

import { expect, test } from 'vitest';
import { TestBrowser } from '../membership/testWorld.ts';
import { TestAudience, TestServer } from './testAudience.ts';

const SEED_COUNT = 100;
const STEP_MS = 20;

/** Opens the room, and again after losing its seat, as a page does. */
class Visitor {
  readonly #hall: TestAudience;
  readonly #browser: TestBrowser;
  readonly #storeMs: number;
  tab: TestServer | null = null;

  constructor(audience: TestAudience, mostBusyMs: number) {
    this.#hall = audience;
    this.#browser = new TestBrowser(audience.link.servers);
    this.#storeMs = upTo(audience, 1_000);
    audience.time.schedule(upTo(audience, 2_000), () => {
      const { tab } = this.#open().session;
      audience.relay.busyUntilMs.set(tab, audience.time.nowMs + upTo(audience, mostBusyMs));
    });
  }

  reloadIfUnseated(): void {
    if (this.tab?.isUnseated !== true) return;
    this.tab.close();
    this.#open();
  }

  #open(): TestServer {
    this.tab = new TestServer(this.#hall, 1, this.#browser);
    const { memory } = this.tab.session;
    const store = memory.update.bind(memory);
    memory.update = async (change) => {
      await new Promise<void>((stored) => this.#hall.time.schedule(this.#storeMs, stored));
      return store(change);
    };
    void this.tab.session.join({ sid: null, observer: false, lastSid: null });
    return this.tab;
  }
}

const upTo = ({ random }: TestAudience, mostMs: number): number => random.uint32() % (mostMs + 1);

/** Each tab's number, and the numbers that it has a link to. */
const roomOf = (visitors: readonly Visitor[]): string =>
  visitors
    .map(
      ({ tab }) =>
        `${tab?.session.seat?.sid}: ${[...(tab?.session.links.linked().values() ?? [])].sort((a, b) => a - b).join(' ')}`,
    )
    .sort()
    .join(', ');

const WHOLE = { 2: '1: 2, 2: 1', 3: '1: 2 3, 2: 1 3, 3: 1 2' };

test.each([
  { count: 2, when: 'their pages are busy', lateMs: 500, busyMs: 2_000, upAtMs: 0 },
  { count: 2, when: 'their pages hang', lateMs: 500, busyMs: 8_000, upAtMs: 0 },
  { count: 3, when: 'their pages are busy', lateMs: 500, busyMs: 2_000, upAtMs: 0 },
  { count: 3, when: 'messages are late', lateMs: 1_200, busyMs: 0, upAtMs: 0 },
  {
    count: 2,
    when: 'the room server comes as they give up',
    lateMs: 200,
    busyMs: 0,
    upAtMs: 6_500,
  },
  { count: 3, when: 'the room server comes after them', lateMs: 200, busyMs: 0, upAtMs: 10_000 },
] as const)(
  '$count browsers get a seat each and links to each other if $when',
  async ({ count, lateMs, busyMs, upAtMs }) => {
    const broken: string[] = [];
    for (let seed = 1; seed <= SEED_COUNT; seed++) {
      const audience = new TestAudience(seed);
      Object.assign(audience.relay, { signalMs: upTo(audience, lateMs), upAtMs });
      const visitors = Array.from({ length: count }, () => new Visitor(audience, busyMs));
      while (roomOf(visitors) !== WHOLE[count] && audience.time.nowMs < 60_000) {
        await audience.run(STEP_MS, STEP_MS);
        for (const visitor of visitors) visitor.reloadIfUnseated();
      }
      if (roomOf(visitors) !== WHOLE[count]) broken.push(`seed ${seed}, ${roomOf(visitors)}`);
    }
    expect(broken).toEqual([]);
  },
);
