/** Joins what a room's tabs report into one film, which outlives the tabs. Pure. */

import type { ProbeRecord } from '../../core/ports/probe.ts';
import { sid as sidOf } from '../../core/wire/ids.ts';
import { FilmRecorder, formatFilmRecord } from '../../events/recording/index.ts';
import { isCrashOf } from '../../events/narration/index.ts';
import { SessionLabels } from '../shared/sessionLabels.ts';
import { TestHistory } from '../shared/testHistory.ts';

type Presence = 'here' | 'closed' | 'crashed';

const PRESENCE_VERBS = { here: 'reopened', closed: 'closed', crashed: 'crashed' } as const;

/**
 * Each tab supplies its own server's events. Faults and the events of other members are known to every tab, so they are
 * taken from one, the narrator.
 */
export class TabFilm {
  readonly labels = new SessionLabels();
  readonly history = new TestHistory(this.labels.all);
  // Only tabs with `filmData` report payloads that can contain znode data.
  readonly #recorder = new FilmRecorder(true);
  /** The time of the last event of each server that has or had a tab. */
  readonly #lastMs = new Map<number, number>();
  readonly #presences: { server: number; state: Presence; timeMs: number }[] = [];
  readonly #faults: ProbeRecord[] = [];
  /** When each server halted at a failpoint. */
  readonly #halts: { server: number; timeMs: number }[] = [];
  #narrator: number | null = null;
  #narratedMs = -Infinity;
  /** A new narrator may repeat what the previous one has told. */
  #repeatsUntilMs = -Infinity;

  get isEmpty(): boolean {
    return this.#lastMs.size === 0;
  }

  get records(): readonly ProbeRecord[] {
    return this.#recorder.records;
  }

  /** Records that a tab has opened or gone. Its server's events never come after its departure. */
  setPresence(server: number, state: Presence, atMs: number): void {
    const timeMs = Math.max(atMs, this.#lastMs.get(server) ?? atMs);
    this.#lastMs.set(server, timeMs);
    this.#addPresence(server, state, timeMs);
  }

  add(reporter: number, isNarrator: boolean, record: ProbeRecord): void {
    const { event, timeMs } = record;
    const isOwn = Number(record.sid) === reporter;
    if (isOwn && event.type !== 'deed' && event.type !== 'presence') {
      this.#lastMs.set(reporter, Math.max(timeMs, this.#lastMs.get(reporter) ?? timeMs));
      if (event.type === 'note' && event.failpoint !== undefined) {
        this.#halts.push({ server: reporter, timeMs });
      }
      this.history.add(record);
      return this.#recorder.add(record);
    }
    if (!isNarrator || (!isOwn && this.#lastMs.has(Number(record.sid)))) return;
    if (this.#narrator !== reporter) this.#repeatsUntilMs = this.#narratedMs;
    this.#narrator = reporter;
    if (timeMs <= this.#repeatsUntilMs) return;
    this.#narratedMs = Math.max(this.#narratedMs, timeMs);
    this.history.add(record);
    if (event.type === 'presence') {
      const { peer, state } = event;
      const isOtherMember = isOwn && !this.#lastMs.has(Number(peer));
      if (isOtherMember && state !== 'silent' && state !== 'cutOff') {
        this.#addPresence(Number(peer), state, timeMs);
      }
    } else if (event.type === 'deed' && event.by !== undefined) {
      // Whichever tab has sent the command, it is the test's.
      this.#faults.push({ ...record, sid: sidOf(event.by) });
    } else this.#recorder.add(record);
  }

  /** A player believes only one tab, `self`, about who is present. So that tab reports every arrival and departure. */
  text(title: string, voterCount: number): string {
    const servers = [...this.#lastMs.keys()];
    const self = servers.find((server) => this.#presenceOf(server) === 'here') ?? servers[0] ?? 0;
    const presences = this.#presences.flatMap(({ server, state, timeMs }) => {
      const event = { topic: 'room', type: 'presence', peer: sidOf(server), state } as const;
      const record = { sid: sidOf(self), timeMs, wallTimeMs: timeMs, sequence: 0, event };
      return formatFilmRecord(record) ?? [];
    });
    const faults = this.#datedFaults().flatMap((record) => formatFilmRecord(record) ?? []);
    const lines = this.#recorder.lines({ title, voterCount, self, clientNames: this.labels.all });
    return [...lines, ...faults, ...presences].join('\n');
  }

  /** A failpoint's crash becomes a fault of the room only when the last packets have left, which can be after the election. */
  #datedFaults(): readonly ProbeRecord[] {
    const faults = [...this.#faults];
    for (const { server, timeMs } of this.#halts) {
      const at = faults.findIndex(
        (record) => record.timeMs >= timeMs && isCrashOf(server, record.event),
      );
      const crash = faults[at];
      if (crash !== undefined) faults[at] = { ...crash, timeMs };
    }
    return faults;
  }

  #presenceOf(server: number): Presence {
    return this.#presences.findLast((presence) => presence.server === server)?.state ?? 'here';
  }

  #addPresence(server: number, state: Presence, timeMs: number): void {
    if (state === this.#presenceOf(server)) return;
    this.#presences.push({ server, state, timeMs });
    this.history.addText(`the tab of server ${server} ${PRESENCE_VERBS[state]}`, timeMs);
  }
}
