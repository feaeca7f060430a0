/**
 * Finds the button that the headline's advice refers to. Only that button is drawn filled. Pure.
 */

import type { QuorumRemedy } from './quorumRemedy.ts';
import type { RoomHealth } from './roomHealth.ts';

/**
 * If this tab's server is stopped, or is still serving because it has not noticed a lost quorum,
 * the quorum problem is nested in `advice.quorum`.
 */
const findProblem = (advice: RoomHealth | null): RoomHealth | null =>
  advice?.kind === 'stopped' || advice?.kind === 'serving' ? (advice.quorum ?? null) : advice;

function findRemedy(advice: RoomHealth | null): QuorumRemedy | null {
  const problem = findProblem(advice);
  return problem?.kind === 'lostQuorum' ? problem.remedy : null;
}

/** **Start** or **Resume**, on the card of this server. */
export function advisesRestart(advice: RoomHealth | null, sid: number): boolean {
  const remedy = findRemedy(advice);
  return (
    (remedy?.kind === 'endHalt' || remedy?.kind === 'resume') &&
    remedy.sids.some((each) => Number(each) === sid)
  );
}

/** The button that opens this free seat. */
export function advisesOpening(advice: RoomHealth | null, sid: number): boolean {
  const remedy = findRemedy(advice);
  if (remedy?.kind === 'resume') return remedy.tabCount !== undefined;
  return remedy?.kind === 'openTab' && (remedy.sids?.some((each) => Number(each) === sid) ?? true);
}

export function advisesHeal(advice: RoomHealth | null): boolean {
  const problem = findProblem(advice);
  if (problem?.kind === 'electing')
    return problem.isSplit === true || problem.isObstructed === true;
  return findRemedy(advice)?.kind === 'heal';
}

/** Leaves out the advice to heal or to restart a server, either of which would end a staged scene. */
export function withoutFaultAdvice(advice: RoomHealth): RoomHealth | null {
  if (!advisesHeal(advice) && findRemedy(advice)?.kind !== 'endHalt') return advice;
  return advice.kind === 'stopped' ? { ...advice, quorum: undefined } : null;
}
