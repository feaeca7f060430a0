/**
 * What the finders of facts share. A fact stands at a step, and says what other steps show about it. It names no bug, because
 * correct code can have each of them. Pure.
 */

import type { SessionId } from '../../../core/wire/ids.ts';
import type { ClientStep } from '../clientStep.ts';

export interface Evidence {
  readonly steps: readonly ClientStep[];
  /** The name that the test has given to the session's client, such as `billing`. */
  readonly nameOf: (session: SessionId) => string | undefined;
  /** Tells the sessions apart, such as `billing (2)`. */
  readonly labelOf: (session: SessionId) => string;
  readonly timeText: (timeMs: number) => string;
}

export interface Fact {
  readonly step: ClientStep;
  /** The session that it is about, which is not the step's if that session had no watch for the step. */
  readonly session: SessionId;
  readonly text: string;
  /** The other steps that show it. */
  readonly shownBy: readonly (ClientStep | undefined)[];
}

/** Finds when each session was opened, and compares that with a step. A session that is older than the log precedes all steps. */
export function compareOpenings(steps: readonly ClientStep[]) {
  const openings = new Map(
    steps.flatMap((step) => (step.kind === 'opened' ? [[step.session, step] as const] : [])),
  );
  const indexes = new Map<ClientStep | undefined, number>(steps.map((step, at) => [step, at]));
  const isOpenedAfter = (session: SessionId, step: ClientStep | undefined): boolean =>
    (indexes.get(openings.get(session)) ?? -1) > (indexes.get(step) ?? -1);
  return { openings, isOpenedAfter };
}
