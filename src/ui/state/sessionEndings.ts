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

  /** `isRejoining`: slow motion is delaying that server's return to the quorum. */
  read({ records }: EventBatch, isRejoining = (_sid: number): boolean => false): void {
    for (const record of records) {
      const ending = endingOf(record, isRejoining);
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

function endingOf(
  { event, wallTimeMs }: ProbeRecord,
  isRejoining: (sid: number) => boolean,
): SessionEnding | null {
  if (event.topic !== 'session' || event.type !== 'closed') return null;
  const { sessionId, ephemerals: paths } = event;
  const isSlowed = event.expired === true && isRejoining(Number(sidOfSession(sessionId)));
  const reason = `${sessionEndText(event)}${isSlowed ? ', while slow motion delayed the return of that server' : ''}`;
  return paths.length === 0 ? null : { sessionId, wallTimeMs, reason, paths };
}

export const endingText = ({ sessionId, reason }: SessionEnding): string =>
  `Session ${sessionIdToString(sessionId)}, which started on server ${sidOfSession(sessionId)}, ${reason}.`;
