/** Summarises what happened during a failed test: its faults, elections and expired sessions. Pure. */

import type { ProbeEvent, ProbeRecord } from '../../core/ports/probe.ts';
import { type SessionId, sessionIdToString } from '../../core/wire/ids.ts';

const MAX_KEPT_COUNT = 1_000;
const MAX_LINE_COUNT = 20;
const MAX_NAME_COUNT = 5;

interface Entry {
  readonly timeMs: number;
  readonly text: string;
  /** Set for an expiry. */
  readonly session?: SessionId;
}

/** Such as `a, b and 7 more`. */
export function listSome(names: readonly string[], maxCount = MAX_NAME_COUNT): string {
  const listed = names.slice(0, maxCount).join(', ');
  return names.length > maxCount ? `${listed} and ${names.length - maxCount} more` : listed;
}

export class TestHistory {
  readonly #entries: Entry[] = [];

  /** Ignores the events that the summary leaves out. Records may come in any order. */
  add({ sid, timeMs, event }: ProbeRecord): void {
    const text = describeEvent(Number(sid), event);
    if (text === null) return;
    if (event.topic !== 'session') return this.addText(text, timeMs);
    // Every server reports the end of a session, and one that was away does so much later.
    const at = this.#entries.findIndex(({ session }) => session === event.sessionId);
    const entry = { timeMs, text, session: event.sessionId };
    if (at === -1) this.#push(entry);
    else if (timeMs < (this.#entries[at]?.timeMs ?? timeMs)) this.#entries[at] = entry;
  }

  addText(text: string, timeMs: number): void {
    this.#push({ timeMs, text });
  }

  /** Lists what happened since `startMs`, with times counted from then. */
  describe(startMs: number): string {
    const all = this.#entries
      .filter(({ timeMs }) => timeMs >= startMs)
      .sort((one, other) => one.timeMs - other.timeMs);
    const lines = all
      .slice(-MAX_LINE_COUNT)
      .map(
        ({ timeMs, text }) => `${((timeMs - startMs) / 1000).toFixed(1).padStart(7)} s  ${text}`,
      );
    if (all.length === 0) return 'What happened: no faults, elections or expired sessions';
    const heading =
      all.length > lines.length ? ` (the last ${lines.length}; the film has more)` : '';
    return [`What happened${heading}:`, ...lines].join('\n');
  }

  #push(entry: Entry): void {
    if (this.#entries.push(entry) > MAX_KEPT_COUNT) this.#entries.shift();
  }
}

function describeEvent(server: number, event: ProbeEvent): string | null {
  if (event.type === 'established')
    return `server ${server} became the leader of epoch ${event.epoch}`;
  if (event.type === 'deed') return event.command === '' ? null : event.command;
  if (event.type === 'note' && event.failpoint !== undefined) {
    return `server ${server} reached the failpoint ${event.failpoint}`;
  }
  if (event.topic !== 'session' || event.type !== 'closed' || event.expired !== true) return null;
  const expiry = `session ${sessionIdToString(event.sessionId)} expired`;
  return event.ephemerals.length === 0
    ? `${expiry}, without ephemeral znodes`
    : `${expiry}, which deleted ${listSome(event.ephemerals)}`;
}
