/** The sessions with ephemeral nodes that have ended while this page listened, and why they ended. */

import { SvelteMap } from 'svelte/reactivity';
import { sessionEndText } from '../../events/sessionEnd.ts';
import type { ProbeRecord } from '../../core/ports/probe.ts';
import type { EventBatch } from '../../room/membership/admin.ts';
import { type SessionId, sessionIdToString, sidOfSession } from '../../core/wire/ids.ts';

export interface SessionEnding {
  readonly sessionId: SessionId;
  /** The time of the first server's event. */
  readonly wallTimeMs: number;
  /** `expired: its client was not heard of for 10 seconds` */
  readonly why: string;
  /** Its ephemeral nodes, which were deleted with it. */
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

  /** The last ended session that had this node. */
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
  return paths.length === 0 ? null : { sessionId, wallTimeMs, why: sessionEndText(event), paths };
}

/** `session 0x300…, begun at server 3, expired: …` */
export const endingText = ({ sessionId, why }: SessionEnding): string =>
  `session ${sessionIdToString(sessionId)}, begun at server ${sidOfSession(sessionId)}, ${why}`;
