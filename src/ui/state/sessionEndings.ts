/** The sessions that ended while this page was open and had ephemeral znodes. */

import { SvelteMap } from 'svelte/reactivity';
import { type ExpiryCause, ExpiryCauses } from '../../events/model/index.ts';
import { sessionEndText } from '../../events/narration/index.ts';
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

interface Ending extends Omit<SessionEnding, 'reason'> {
  readonly expired: boolean | undefined;
  readonly cause?: ExpiryCause | undefined;
  readonly isSlowed: boolean;
}

/** Maximum number of stored endings. The history view shows older ones, as long as their log exists. */
const MAX_ENDING_COUNT = 200;

export class SessionEndings {
  /** In order of arrival. */
  readonly #endings = new SvelteMap<SessionId, Ending>();
  readonly #causes = new ExpiryCauses();

  /** `isRejoining`: slow motion is delaying that server's return to the quorum. */
  read({ records }: EventBatch, isRejoining = (_sid: number): boolean => false): void {
    for (const record of records) {
      if (this.#causes.read(record.event)) this.#addCauses();
      const ending = endingOf(record, isRejoining);
      // Every server reports the end of a session, so only the first report is stored.
      if (ending !== null && !this.#endings.has(ending.sessionId))
        this.#add({ ...ending, cause: this.#causes.of(ending.sessionId) });
    }
  }

  /** Newest first. */
  get all(): readonly SessionEnding[] {
    return [...this.#endings.values()].reverse().map(describeEnding);
  }

  /** The last ended session that had this znode. */
  of(path: string): SessionEnding | undefined {
    return this.all.find(({ paths }) => paths.includes(path));
  }

  /** This tab's server can report the end of a session before the leader's event gives the cause. */
  #addCauses(): void {
    for (const ending of this.#endings.values()) {
      const cause = this.#causes.of(ending.sessionId) ?? ending.cause;
      if (cause !== ending.cause) this.#endings.set(ending.sessionId, { ...ending, cause });
    }
  }

  #add(ending: Ending): void {
    this.#endings.set(ending.sessionId, ending);
    const [oldest] = this.#endings.keys();
    if (this.#endings.size > MAX_ENDING_COUNT && oldest !== undefined) this.#endings.delete(oldest);
  }
}

function endingOf(
  { event, wallTimeMs }: ProbeRecord,
  isRejoining: (sid: number) => boolean,
): Ending | null {
  if (event.topic !== 'session' || event.type !== 'closed') return null;
  const { sessionId, ephemerals: paths } = event;
  const isSlowed = event.expired === true && isRejoining(Number(sidOfSession(sessionId)));
  return paths.length === 0
    ? null
    : { sessionId, wallTimeMs, paths, expired: event.expired, isSlowed };
}

function describeEnding({ expired, cause, isSlowed, ...ending }: Ending): SessionEnding {
  const end = sessionEndText(expired, cause);
  const isDelayed = isSlowed && cause?.kind !== 'forced';
  return {
    ...ending,
    reason: isDelayed ? `${end}, while slow motion delayed the return of that server` : end,
  };
}

export const endingText = ({ sessionId, reason }: SessionEnding): string =>
  `Session ${sessionIdToString(sessionId)}, which started on server ${sidOfSession(sessionId)}, ${reason}.`;
