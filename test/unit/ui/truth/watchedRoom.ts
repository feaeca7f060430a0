/** A simulated room in which every tab has a page, and what its servers really hold. */

import { readFault } from '../../../../src/faults/fault.ts';
import type { SimBrowser } from '../../../sim/rooms/browser.ts';
import { SimRoom } from '../../../sim/rooms/room.ts';
import type { SimTab } from '../../../sim/rooms/tab.ts';
import { SimPage } from './simPage.ts';

/** Longer than `syncLimit` and the election after it. */
const SETTLE_MS = 18_000;

export class WatchedRoom {
  readonly room: SimRoom;
  readonly pages = new Map<number, SimPage>();
  readonly steps: string[] = [];
  /** Each acknowledged write. */
  readonly writes: { path: string; zxid: bigint }[] = [];
  readonly #browsers = new Map<number, SimBrowser>();

  constructor(seed: number, servers: 3 | 5 = 3) {
    this.room = new SimRoom(seed, servers, 'control');
    this.room.network.carriesEvents = true;
    for (const browser of [this.room.addBrowser(), this.room.addBrowser()]) browser.storeMs = 2;
  }

  get closed(): number[] {
    return [...this.#browsers.keys()].filter((sid) => !this.pages.has(sid));
  }

  page(sid: number): SimPage {
    const page = this.pages.get(sid);
    if (page === undefined) throw new Error(`Tab ${sid} is closed`);
    return page;
  }

  /** The running server itself. Null if it is down or frozen. */
  peer(sid: number) {
    const server = this.pages.get(sid)?.tab.server;
    return server?.host.condition.isFrozen === false ? (server.run?.peer ?? null) : null;
  }

  get leader(): SimTab | undefined {
    return this.room.tabs.find(({ isLeader }) => isLeader);
  }

  async open(sid: number, { isGuest = false, getsPast = true } = {}): Promise<SimPage> {
    this.steps.push(`open ${sid}`);
    const browser = (this.#browsers.get(sid) ?? this.room.browsers[Number(isGuest)]) as SimBrowser;
    const tab = this.room.open(
      browser,
      { observer: sid > this.room.link.servers },
      { lastSid: this.#browsers.has(sid) ? sid : null },
    );
    await this.room.until(() => tab.member !== null, SETTLE_MS);
    const page = new SimPage(tab, getsPast);
    this.#browsers.set(tab.seated.sid, browser);
    this.pages.set(tab.seated.sid, page);
    await this.room.run(2_000);
    return page;
  }

  close(sid: number): void {
    this.steps.push(`close ${sid}`);
    this.page(sid).tab.close();
    this.pages.delete(sid);
  }

  /** Resolves with the refusal, if any. */
  async fault(from: number, line: string): Promise<string | null | undefined> {
    // Throws for a mistyped line, which would otherwise pass as a refusal.
    readFault(line, [...this.#browsers.keys()]);
    let answer: string | null | undefined;
    void this.page(from)
      .tab.seated.control.fault(line, Infinity)
      .then((refusal) => (answer = refusal));
    await this.room.until(() => answer !== undefined, 60_000);
    if (answer === null) this.steps.push(line);
    return answer;
  }

  async write(sid: number, name: string): Promise<void> {
    void this.page(sid)
      .tab.write(name)
      .then((isDone) => {
        const zxid = this.peer(sid)?.db.tree.getNode(`/${name}`)?.czxid;
        if (isDone && zxid !== undefined) this.writes.push({ path: `/${name}`, zxid });
      });
    await this.room.run(300);
  }

  /** Runs until no server has changed for a while, and then until the reports have arrived. */
  async settle(): Promise<void> {
    await this.room.run(SETTLE_MS);
    const read = () =>
      [...this.pages.keys()]
        .map((sid) => {
          const { state, serving, loggedZxid, zxid } = this.peer(sid)?.status() ?? {};
          return [state, serving, loggedZxid, zxid];
        })
        .join();
    for (let count = 0; count < 40; count++) {
      const before = read();
      if (!(await this.room.until(() => read() !== before, 2_500))) return;
    }
    throw new Error(`The room does not settle after: ${this.steps.join(', ')}`);
  }
}
