/** Applies a schedule's faults to real tabs, where possible at that moment, and then heals them. */

import type { RestartableServer } from '../browser/harness/restartableServer.ts';
import { type Isolation, isolate, unlink } from './isolation.ts';
import { withinTime } from '../browser/harness/withinTime.ts';
import type { ChaosTab } from './chaosTab.ts';
import type { ChaosTabs } from './chaosTabs.ts';
import type { History } from './history.ts';
import { stallDisks } from './slowDisk.ts';
import { until } from './until.ts';
import type { Note } from './tabMonitor.ts';
import {
  describeFault,
  type Fault,
  type FaultKind,
  type RoomFaultKind,
  type TabFaultKind,
} from './schedule.ts';

/** Tabs beyond the usual number. Closed tabs are opened again only up to this limit. */
const MAX_VISITOR_COUNT = 1;
/** Clients count as able to write if a write was acknowledged this recently. */
const SERVED_MS = 500;
/** The longest that a fault waits for clients to be able to write. */
const WRITABLE_TIMEOUT_MS = 10_000;
/** A tab that does not reply within this time is assumed not to be the leader. */
const ANSWER_WAIT_MS = 2_000;
/** How long the disks stall before the browser is killed. Whatever a server acknowledges meanwhile is lost. */
const STALL_MS = 500;
const GUEST_ALONE_MS = 2_000;
/** No fault outlasts the schedule. After it, only reopening tabs remain, each taking up to 60 s. */
const OVER_WITHIN_MS = 150_000;

export class FaultInjector {
  readonly #notes: Note[] = [];
  readonly counts = new Map<FaultKind, number>();
  readonly #tabs: ChaosTabs;
  readonly #roomServer: RestartableServer;
  readonly #tabCount: number;
  readonly #nowMs: () => number;
  readonly #history: History;
  readonly #pending = new Map<Promise<void>, Fault>();
  #serverAway = false;

  constructor(
    tabs: ChaosTabs,
    roomServer: RestartableServer,
    tabCount: number,
    nowMs: () => number,
    history: History,
  ) {
    this.#tabs = tabs;
    this.#roomServer = roomServer;
    this.#tabCount = tabCount;
    this.#nowMs = nowMs;
    this.#history = history;
  }

  get notes(): readonly Note[] {
    return this.#notes;
  }

  /**
   * Resolves when the last fault has healed, or as soon as `isOver`. A waiting fault delays all
   * later ones. Faults that would start after `endMs` are skipped.
   */
  async run(schedule: readonly Fault[], endMs: number, isOver: () => boolean): Promise<void> {
    const beganMs = this.#nowMs();
    let lateMs = 0;
    for (const planned of schedule) {
      const dueMs = beganMs + planned.atMs + lateMs;
      const ended = (): boolean => isOver() || this.#nowMs() >= endMs;
      await until('the fault is due', Infinity, () => ended() || this.#nowMs() >= dueMs);
      if (planned.waitsForWrites && !ended()) {
        await this.#untilWritable(planned.kind);
        lateMs += this.#nowMs() - dueMs;
      }
      if (ended()) break;
      const lastsMs = Math.min(planned.lastsMs, endMs - this.#nowMs());
      const fault = { ...planned, atMs: Math.round(this.#nowMs()), lastsMs };
      const struck = this.#strike(fault).catch((error: unknown) => {
        // A tab cannot be healed if its browser was killed during the fault.
        this.#say(`${fault.kind} ended early: ${String(error).split('\n')[0]}`);
      });
      this.#pending.set(struck, fault);
      void struck.then(() => this.#pending.delete(struck));
    }
    await this.#allOver();
  }

  async #untilWritable(kind: FaultKind): Promise<void> {
    const isServed = this.#nowMs() - this.#history.lastAcknowledgedMs < SERVED_MS;
    // Killing the browser can lose writes only while they flow, and a change of leader interrupts them.
    if (isServed && kind !== 'killBrowser') return;
    await withinTime(WRITABLE_TIMEOUT_MS, this.#history.nextAcknowledgement(), undefined);
  }

  async #allOver(): Promise<void> {
    const isOver = (): boolean => this.#pending.size === 0;
    await until('every fault is over', OVER_WITHIN_MS, isOver, this.#tabs.pulse).catch(() => {
      const left = [...this.#pending.values()].map(describeFault);
      throw new Error(`not finished within ${OVER_WITHIN_MS} ms: ${left.join('; ')}`);
    });
  }

  async #strike(fault: Fault): Promise<void> {
    const { kind, lastsMs } = fault;
    if (isRoomFault(kind)) {
      this.#count(kind);
      this.#say(describeFault(fault));
      await this.#strikeRoom(kind, lastsMs);
      this.#say(`${kind} is over`);
      return;
    }
    const victim = await this.#victim(fault);
    if (victim === null) {
      this.#say(`${describeFault(fault)}: no eligible tab`);
      return;
    }
    this.#count(kind);
    this.#say(`${describeFault(fault)}: ${victim.name}`);
    await this.#strikeTab(kind, lastsMs, victim);
    this.#say(`${kind} of ${victim.name} is over`);
  }

  #count(kind: FaultKind): void {
    this.counts.set(kind, (this.counts.get(kind) ?? 0) + 1);
  }

  async #strikeTab(kind: TabFaultKind, lastsMs: number, tab: ChaosTab): Promise<void> {
    switch (kind) {
      case 'close':
      case 'crash':
        tab.trouble = kind;
        await this.#tabs[kind](tab);
        await this.#pass(lastsMs);
        return this.#open(1);
      case 'reload':
        return this.#during(tab, kind, () => this.#reload(tab));
      case 'unlink':
        return this.#during(tab, kind, () => unlink(tab));
      case 'look':
        return tab.front();
      case 'freeze':
        await this.#hide(tab);
        return this.#during(tab, kind, async () => {
          await tab.freeze();
          await this.#pass(lastsMs);
          await tab.thaw();
        });
      case 'noWebRtc':
        await this.#isolated(tab, 'webrtc', lastsMs);
        return;
      case 'cutOff':
        await this.#isolated(tab, 'everything', lastsMs);
        return;
      case 'stop':
        return this.#during(tab, kind, async () => {
          await tab.ask(() => globalThis.tabkeeper?.stop(), null);
          await this.#pass(lastsMs);
          await tab.ask(() => globalThis.tabkeeper?.start(), null);
        });
    }
  }

  async #strikeRoom(kind: RoomFaultKind, lastsMs: number): Promise<void> {
    switch (kind) {
      case 'visit': {
        const tab = await this.#tabs.openGuest();
        await this.#pass(lastsMs);
        // A visitor that has since become a voter is closed like any other.
        if (tab.trouble === null) {
          tab.trouble = 'closing';
          await this.#tabs.close(tab);
        }
        return this.#open(this.#tabCount - this.#tabs.all.length);
      }
      case 'serverAway':
        if (this.#serverAway) return;
        this.#serverAway = true;
        await this.#roomServer.stop();
        await this.#pass(lastsMs);
        await this.#roomServer.start();
        this.#serverAway = false;
        return;
      case 'closeAll': {
        const closing = this.#tabs.healthy;
        for (const tab of closing) tab.trouble = kind;
        await Promise.all(closing.map((tab) => this.#tabs.close(tab)));
        return this.#returnAfterGuest(closing.length, lastsMs);
      }
      case 'killBrowser':
        await this.#stallDisks();
        await this.#tabs.killBrowser();
        return this.#returnAfterGuest(this.#tabCount, lastsMs);
    }
  }

  /** A late guest opens the link before the members are back. */
  async #returnAfterGuest(count: number, lastsMs: number): Promise<void> {
    await this.#tabs.openGuest();
    await this.#pass(Math.min(lastsMs, GUEST_ALONE_MS));
    await this.#open(count);
  }

  async #stallDisks(): Promise<void> {
    // Any one tab reaches all Workers of its profile, but another fault may hit it first.
    const asked = Promise.allSettled(this.#tabs.healthy.map((tab) => tab.ask(stallDisks, null)));
    await withinTime(STALL_MS, asked, []);
    await this.#pass(STALL_MS);
  }

  /** An isolated tab keeps running and may be queried. It must never give a wrong reply. */
  async #isolated(tab: ChaosTab, isolation: Isolation, lastsMs: number): Promise<void> {
    tab.isolated = true;
    await isolate(tab, isolation);
    await this.#pass(lastsMs);
    await isolate(tab, 'nothing');
    tab.isolated = false;
  }

  async #during(tab: ChaosTab, trouble: string, action: () => Promise<void>): Promise<void> {
    tab.trouble = trouble;
    await action();
    tab.trouble = null;
  }

  async #reload(tab: ChaosTab): Promise<void> {
    const came = await tab.reload().then(
      () => true,
      () => false,
    );
    // While the room server is down, the browser shows its own error page.
    if (!came) await this.#tabs.load(tab);
  }

  /** Browsers only freeze hidden tabs. */
  async #hide(tab: ChaosTab): Promise<void> {
    const state = await tab.ask(() => document.visibilityState, null);
    if (state === 'hidden') return;
    const other = this.#tabs.healthy.find((one) => one !== tab);
    await other?.front();
  }

  async #open(count: number): Promise<void> {
    for (let opened = 0; opened < count; opened++) {
      if (this.#tabs.all.length >= this.#tabCount + MAX_VISITOR_COUNT) return;
      await this.#tabs.open();
    }
  }

  async #pass(durationMs: number): Promise<void> {
    const untilMs = this.#nowMs() + durationMs;
    await until('the fault’s duration has passed', Infinity, () => this.#nowMs() >= untilMs);
  }

  async #victim({ aim, chance }: Fault): Promise<ChaosTab | null> {
    if (aim === 'leader') {
      const asked = this.#tabs.healthy;
      const leads = await Promise.all(asked.map(isLeading));
      const leader = asked[leads.indexOf(true)];
      // Another fault may have hit it in the meantime.
      if (leader !== undefined && this.#tabs.healthy.includes(leader)) return leader;
    }
    const { healthy } = this.#tabs;
    return healthy[Math.floor(chance * healthy.length)] ?? null;
  }

  #say(text: string): void {
    this.#notes.push({ atMs: this.#nowMs(), text });
  }
}

const ROOM_KINDS: readonly FaultKind[] = ['visit', 'serverAway', 'closeAll', 'killBrowser'];

const isRoomFault = (kind: FaultKind): kind is RoomFaultKind => ROOM_KINDS.includes(kind);

function isLeading(tab: ChaosTab): Promise<boolean> {
  const asked = tab.ask(() => globalThis.tabkeeper?.status().state === 'LEADING', null);
  return withinTime(
    ANSWER_WAIT_MS,
    asked.catch(() => false),
    false,
  );
}
