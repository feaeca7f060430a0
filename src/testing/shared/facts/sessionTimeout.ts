/** Finds the sessions that have a shorter timeout than their client asked for. Pure. */

import type { Evidence, Fact } from './fact.ts';

export const findShortenedSessions = ({ steps, labelOf }: Evidence): Fact[] =>
  steps.flatMap((step): Fact[] => {
    if (step.kind !== 'opened' || step.timeout === undefined) return [];
    const { askedMs, grantedMs } = step.timeout;
    if (grantedMs >= askedMs) return [];
    const { session } = step;
    const text = `${labelOf(session)} asked for a session timeout of ${askedMs} ms and got ${grantedMs} ms; the setting maxSessionTimeoutMs (maxSessionTimeout in zoo.cfg and --set) changes that limit`;
    return [{ step, session, text, shownBy: [] }];
  });
