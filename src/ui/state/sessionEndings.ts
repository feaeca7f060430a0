/** The sessions that ended while this page was open and had ephemeral znodes. */

import { SvelteMap } from 'svelte/reactivity';
import { sessionEndText } from '../../events/state/sessionEnd.ts';
import type { ProbeRecord } from '../../core/ports/probe.ts';
import type { EventBatch } from '../../room/membership/admin.ts';
import { type SessionId, sessionIdToString, sidOfSession } from '../../core/wire/ids.ts';

export interface SessionEnding {
  readonly sessionId: SessionId;
  /** The time of the first server's event. */
  readonly wallTimeMs: number;
  /** The end of a sentence about the session: see `sessionEndText`. */
  readonly reason: string;
  /** Its ephemeral znodes, which were deleted with it. */
  readonly paths: readonly string[];
}

/** Maximum number of stored endings. The history view shows older ones, as long as their log exists. */
const MAX_ENDING_COUNT = 200;

export class SessionEndings {
  /** In order of arrival. */
  readonly #endings = new SvelteMap<SessionId, SessionEnding>();

  read({ records }: EventBatch): void {
    for (const record of records) {
      const ending = endingOf(record);
      // Every server reports it; the first event is enough.
      if (ending !== null && !this.#endings.has(ending.sessionId)) this.#add(ending);
    }
  }

  /** Newest first. */
  get all(): readonly SessionEnding[] {
    return [...this.#endings.values()].reverse();
  }

  /** The last ended session that had this znode. */
  of(path: string): SessionEnding | undefined {
    return this.all.find(({ paths }) => paths.includes(path));
  }

  #add(ending: SessionEnding): void {
    this.#endings.set(ending.sessionId, ending);
    const [oldest] = this.#endings.keys();
    if (this.#endings.size > MAX_ENDING_COUNT && oldest !== undefined) this.#endings.delete(oldest);
  }
}

function endingOf({ event, wallTimeMs }: ProbeRecord): SessionEnding | null {
  if (event.topic !== 'session' || event.type !== 'closed') return null;
  const { sessionId, ephemerals: paths } = event;
  return paths.length === 0
    ? null
    : { sessionId, wallTimeMs, reason: sessionEndText(event), paths };
}

export const endingText = ({ sessionId, reason }: SessionEnding): string =>
  `Session ${sessionIdToString(sessionId)}, which started on server ${sidOfSession(sessionId)}, ${reason}.`;
