/**
 * Polls every tab so that gaps without acknowledged writes can be explained. Records each server's
 * status, and whether a majority of the voters had a fault-free tab.
 */

import type { ChaosTab } from './chaosTab.ts';
import type { ChaosTabs } from './chaosTabs.ts';

const POLL_MS = 100;

export interface Span {
  readonly fromMs: number;
  readonly toMs: number;
}

export const lengthMs = ({ fromMs, toMs }: Span): number => toMs - fromMs;

export const longestOf = (spans: readonly Span[]): Span =>
  spans.reduce((longest, span) => (lengthMs(span) > lengthMs(longest) ? span : longest), {
    fromMs: 0,
    toMs: 0,
  });

export interface Note {
  readonly atMs: number;
  readonly text: string;
}

/** A change in whether a majority of the voters' tabs could have served. */
interface MajorityChange {
  readonly atMs: number;
  readonly well: boolean;
}

/** A tab's current state, plus its server and room events since the last poll. */
interface TabStatus {
  readonly sid: number;
  readonly voters: readonly number[];
  readonly text: string;
  readonly events: readonly { readonly wallTimeMs: number; readonly text: string }[];
}

export class TabMonitor {
  readonly #tabs: ChaosTabs;
  readonly #nowMs: () => number;
  readonly #notes: Note[] = [];
  readonly #turns: MajorityChange[] = [];
  readonly #seen = new WeakMap<ChaosTab, TabStatus>();
  readonly #asked = new WeakSet<ChaosTab>();
  #timer: NodeJS.Timeout | undefined;

  constructor(tabs: ChaosTabs, nowMs: () => number) {
    this.#tabs = tabs;
    this.#nowMs = nowMs;
  }

  start(): void {
    this.#timer = setInterval(() => this.#look(), POLL_MS);
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  /** The changes, oldest first. */
  get notes(): readonly Note[] {
    return this.#notes;
  }

  /** The longest part of this span in which a majority was continuously healthy. */
  longestHealthy(span: Span): Span {
    return longestOf(this.#wellStretches(span));
  }

  /** The fraction of this span in which a majority was healthy, from 0 to 1. */
  healthyShare(span: Span): number {
    const wellMs = this.#wellStretches(span).reduce((sum, stretch) => sum + lengthMs(stretch), 0);
    return wellMs / lengthMs(span);
  }

  #wellStretches({ fromMs, toMs }: Span): readonly Span[] {
    const stretches = this.#turns.map(({ atMs }, index) => ({
      fromMs: Math.max(atMs, fromMs),
      toMs: Math.min(this.#turns[index + 1]?.atMs ?? Infinity, toMs),
    }));
    return stretches.filter((stretch, index) => this.#turns[index]?.well && lengthMs(stretch) > 0);
  }

  #look(): void {
    for (const tab of this.#tabs.all) void this.#ask(tab);
    const seats = new Set<number>();
    let voterCount = 0;
    for (const tab of this.#tabs.healthy) {
      const { sid, voters } = this.#seen.get(tab) ?? GONE;
      if (!tab.isolated && voters.includes(sid)) seats.add(sid);
      voterCount = Math.max(voterCount, voters.length);
    }
    const well = seats.size > voterCount / 2;
    if (this.#turns.at(-1)?.well !== well) this.#turns.push({ atMs: this.#nowMs(), well });
  }

  async #ask(tab: ChaosTab): Promise<void> {
    if (this.#asked.has(tab)) return;
    this.#asked.add(tab);
    const seen = await tab.ask(readTabStatus, null).catch(() => GONE);
    this.#asked.delete(tab);
    this.#tabs.noteSeat(tab, seen.sid);
    const wallAheadMs = Date.now() - this.#nowMs();
    for (const { wallTimeMs, text } of seen.events) {
      this.#notes.push({ atMs: wallTimeMs - wallAheadMs, text: `${tab.name}: ${text}` });
    }
    if (this.#seen.get(tab)?.text !== seen.text) {
      this.#notes.push({ atMs: this.#nowMs(), text: `${tab.name}: ${seen.text}` });
    }
    this.#seen.set(tab, seen);
  }
}

const GONE: TabStatus = { sid: 0, voters: [], text: 'gone', events: [] };

declare global {
  /** The sequence number of the last event reported from this page. */
  var chaosReportedSequence: number | undefined;
}

/** Runs in the page. */
function readTabStatus(): TabStatus {
  const room = globalThis.tabkeeper;
  if (room === undefined) return { sid: 0, voters: [], text: 'no seat yet', events: [] };
  const { sid, state, leader, epoch, serving, servers, stopped } = room.status();
  const words = [
    `server ${sid} ${state}`,
    `leader ${leader ?? 'none'}`,
    `epoch ${epoch}`,
    `voters ${servers.join(' ')}`,
    serving ? 'serves' : 'does not serve',
    `client ${room.client.state}`,
    document.visibilityState,
  ];
  if (stopped !== null) words.push(stopped);
  const hex = (_key: string, value: unknown): unknown =>
    typeof value === 'bigint' ? `0x${BigInt.asUintN(64, value).toString(16)}` : value;
  const reported = globalThis.chaosReportedSequence ?? 0;
  globalThis.chaosReportedSequence = room.events.at(-1)?.sequence ?? reported;
  const events = room.events
    .filter(({ sequence }) => sequence > reported)
    .filter(({ event }) => ['room', 'peer', 'election', 'connection'].includes(event.topic))
    .map(({ wallTimeMs, event }) => ({ wallTimeMs, text: JSON.stringify(event, hex) }));
  return { sid, voters: servers, text: words.join(', '), events };
}
