/** A whole room under virtual time, and the checks that must hold at every moment. */

import type { ProbeEvent } from '../../../src/core/ports/probe.ts';
import type { PeerConfig } from '../../../src/core/config/peerConfig.ts';
import { majorityOf } from '../../../src/events/recording/membership.ts';
import { observerSids } from '../../../src/room/membership/seats/seats.ts';
import { SimTime } from '../../../src/platform/sim/simClock.ts';
import { SimRandom } from '../../../src/platform/sim/simRandom.ts';
import { LEGACY_HISTORY } from '../../../src/room/membership/seats/legacyRooms.ts';
import type { RoomLink, VoterCount } from '../../../src/room/membership/invites/roomLink.ts';
import {
  initialMembership,
  isNewerMembership,
  type RoomMembership,
} from '../../../src/room/membership/seats/roomMembership.ts';
import { newRoomLink } from '../../../src/room/membership/invites/control.ts';
import { markStartOnce } from '../../../src/room/membership/invites/startOnce.ts';
import { type BrowserDisk, SimBrowser } from './browser.ts';
import { RoomNetwork } from './network.ts';
import { SimTab } from './tab.ts';

/** `opened` is made by "Open a room", `plain` by `newLink()`, and `handMade` has no access rights. Only `control` can sign commands. */
export type LinkKind = 'opened' | 'plain' | 'handMade' | 'control';

/** What has really happened in one history, whatever its members believe. */
export interface HistoryFacts {
  readonly acknowledged: string[];
  membership: RoomMembership;
  /** Every configuration that a server has logged. */
  readonly proposed: RoomMembership[];
  /** The disk that has served last in each seat. */
  readonly disks: Map<number, BrowserDisk>;
}

const FORMER_VOTER = { diskId: 'f'.repeat(32), generation: 1, epoch: 1 };

export class SimRoom {
  readonly time = new SimTime();
  readonly random: SimRandom;
  readonly network: RoomNetwork;
  readonly link: RoomLink;
  readonly browsers: SimBrowser[] = [];
  readonly tabs: SimTab[] = [];
  readonly histories = new Map<string, HistoryFacts>();
  readonly attemptedWrites: string[] = [];
  /** The seats that a user has asked for with `&sid=`. */
  readonly requestedSids = new Set<number>();
  readonly violations: string[] = [];
  /** If set, only this many observers' seats can be used, so that they run out soon. */
  observerSeatCount: number | null = null;
  isSharingOff = false;
  /** Overrides the settings of every server that starts. */
  settings: Partial<PeerConfig> = {};
  /** Called when a member has wiped its disk. */
  onWiped: (() => void) | null = null;
  /** Called when any server's status has changed. */
  onStatus: (() => void) | undefined;
  /** Gets the servers' events of the topics `peer`, `election`, `zab` and `txn`, at once and without sampling. */
  onEvent: ((tab: SimTab, event: ProbeEvent) => void) | undefined;
  readonly #acknowledged = new Set<string>();
  #startsOnce: boolean;
  #isNew = true;

  constructor(seed: number, servers: VoterCount = 3, kind: LinkKind = 'plain') {
    this.random = new SimRandom(seed, 'room');
    this.network = new RoomNetwork(this.time, this.random);
    const link: RoomLink = {
      room: kind === 'handMade' ? 'demo' : `-${'A'.repeat(22)}`,
      servers,
      key: this.random.bytes(16),
      secret: kind === 'handMade' ? null : { right: 'vote', seed: this.random.bytes(16) },
      sid: null,
      observer: false,
      audience: false,
    };
    this.#startsOnce = kind === 'opened';
    this.link = this.#startsOnce ? markStartOnce(link) : link;
    if (kind === 'control') this.link = newRoomLink(servers, this.random);
  }

  addBrowser(): SimBrowser {
    const browser = new SimBrowser(this, (10 + this.browsers.length).toString(36).toUpperCase());
    this.browsers.push(browser);
    return browser;
  }

  open(
    browser: SimBrowser,
    changes: Partial<RoomLink> = {},
    { lastSid = null as number | null } = {},
  ): SimTab {
    const link = { ...this.link, ...changes };
    if (link.sid !== null) {
      const disk = browser.disks.get(link.sid);
      const { sid } = link;
      const isReused = this.browsers.some(
        ({ record: { bindings } }) =>
          bindings[sid]?.isReusable === true && bindings[sid].diskId !== disk?.meta.diskId,
      );
      // Taking a seat back from the disk that replaced ours overwrites ours.
      if (disk !== undefined && (isReused || this.requestedSids.has(sid)))
        browser.givenUp.add(disk);
      this.requestedSids.add(link.sid);
    }
    const tab = new SimTab(this, browser, link, lastSid, this.#isNew && this.#startsOnce);
    this.#isNew = false;
    this.tabs.push(tab);
    return tab;
  }

  async run(durationMs: number): Promise<void> {
    const endMs = this.time.nowMs + durationMs;
    for (;;) {
      // A tick that is queued from a microtask runs once all promises have settled.
      await new Promise((resolve) => process.nextTick(resolve));
      if (this.time.nextEventMs() > endMs) return this.time.advanceTo(endMs);
      this.time.step();
    }
  }

  async until(condition: () => boolean, limitMs: number): Promise<boolean> {
    for (let ms = 0; ms < limitMs && !condition(); ms += 100) await this.run(100);
    return condition();
  }

  factsOf({ seat }: SimTab): HistoryFacts {
    const id = seat?.history ?? LEGACY_HISTORY;
    const membership = initialMembership(this.link.servers);
    const facts = this.histories.get(id) ?? {
      acknowledged: [],
      membership,
      proposed: [],
      disks: new Map(),
    };
    this.histories.set(id, facts);
    return facts;
  }

  wake(browser: SimBrowser): void {
    for (const { clock } of browser.tabs) clock.thaw();
    this.network.setConnection(browser, 'online');
  }

  /** Only the host's browser reaches the room server while sharing is off. */
  setSharing(host: SimBrowser, isOn: boolean): void {
    this.isSharingOff = !isOn;
    for (const guest of this.browsers.filter((browser) => browser !== host)) {
      this.network.setConnection(guest, isOn ? 'online' : 'noSignalling');
    }
  }

  canRecover({ browser }: SimTab): boolean {
    const facts = this.histories.get(browser.record.history?.id ?? '');
    return facts !== undefined && hasMajority(this, facts);
  }

  seated(tab: SimTab, sid: number): void {
    const { ledger } = tab.session.roster;
    const { proposed, disks } = this.factsOf(tab);
    const hasVoted =
      sid <= this.link.servers || proposed.some(({ voters }) => voters.includes(sid));
    const isNewDisk = disks.get(sid) !== tab.disk && tab.disk?.served.size === 0;
    if (hasVoted && isNewDisk && ledger.bindings[sid]?.isReusable === true) {
      this.violations.push(`reused a voter's seat: ${String(tab)}`);
    }
    const kept = observerSids(this.link.servers).slice(this.observerSeatCount ?? Infinity);
    ledger.learn(Object.fromEntries(kept.map((one) => [one, FORMER_VOTER])));
    if (this.#startsOnce && this.histories.size > 1) {
      this.violations.push(`started twice: by ${String(tab)}`);
    }
  }

  configured(tab: SimTab, membership: RoomMembership): void {
    const facts = this.factsOf(tab);
    if (isNewerMembership(membership, facts.membership)) facts.membership = membership;
  }

  /** Starts a write. If it is acknowledged, its server must have every write that was acknowledged before. */
  async write(tab: SimTab): Promise<void> {
    const name = `w${this.attemptedWrites.length + 1}`;
    const { acknowledged } = this.factsOf(tab);
    const earlier = [...acknowledged];
    this.attemptedWrites.push(name);
    const asked = tab.server.run?.peer;
    if (!(await tab.write(name))) return;
    acknowledged.push(name);
    this.#acknowledged.add(name);
    // A server can crash while its reply is on the way. Its last tree is then the one that counts.
    this.#requireWrites(tab, earlier, 'forked history', tab.server.run?.peer ?? asked);
    this.checkServed(tab);
  }

  /** This check does not rely on identities: a disk must keep whatever acknowledged write it has served. */
  checkServed(tab: SimTab): void {
    const { disk, sid } = tab;
    if (!tab.isServing || disk === null || sid === null) return;
    disk.isWiped = false;
    this.#requireWrites(tab, [...disk.served], 'lost write');
    for (const name of tab.names) if (this.#acknowledged.has(name)) disk.served.add(name);
    this.factsOf(tab).disks.set(sid, disk);
  }

  #requireWrites(
    tab: SimTab,
    required: readonly string[],
    kind: string,
    peer = tab.server.run?.peer,
  ): void {
    const missing = required.filter((name) => !peer?.db.tree.getNode(`/${name}`));
    if (missing.length > 0) this.violations.push(`${kind}: ${String(tab)} lacks ${missing.join()}`);
  }

  /** The user chooses "Join the other copy". */
  joinOther({ browser, session }: SimTab): void {
    for (const disk of browser.disks.values()) browser.givenUp.add(disk);
    void session.seating.histories.joinOther();
  }

  /** Closes all tabs, and leaves the data as an older build would have stored it. */
  storeAsOlderBuild(): void {
    for (const tab of this.tabs.slice()) tab.close();
    for (const browser of this.browsers) browser.storeAsOlderBuild();
    const [facts] = this.histories.values();
    this.histories.clear();
    if (facts !== undefined) this.histories.set(LEGACY_HISTORY, facts);
    this.#startsOnce = false;
  }
}

/** Whether a majority of the disks still exists, not counting those that a user has wiped, replaced or given up. */
export function hasMajority(room: SimRoom, { disks, membership, proposed }: HistoryFacts): boolean {
  const survives = (sid: number): boolean => {
    const disk = disks.get(sid);
    const owner = room.browsers.find((browser) => browser.disks.get(sid) === disk);
    if (disk === undefined || owner === undefined || disk.served.size === 0) return false;
    const { history, held } = owner.record;
    if (owner.givenUp.has(disk) && held[sid]?.diskId !== disk.meta.diskId) return false;
    const isReplaced = room.browsers.some(({ record }) => {
      const bound = record.history?.id === history?.id ? record.bindings[sid] : undefined;
      return bound !== undefined && bound.diskId !== disk.meta.diskId && bound.generation > 1;
    });
    return !(isReplaced && room.requestedSids.has(sid));
  };
  // As in ZooKeeper, a change that was logged but not committed needs its own majority too.
  return [membership, ...proposed.filter((next) => isNewerMembership(next, membership))].every(
    ({ voters }) => voters.filter(survives).length >= majorityOf(voters.length),
  );
}
