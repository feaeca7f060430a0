/** Finds the first change that a client makes in a new session without an ephemeral znode, after an expiry has deleted its own. Pure. */

import type { SessionId } from '../../../core/wire/ids.ts';
import { listApplied, listPossiblyApplied, type SessionEnd } from '../clientStep.ts';
import { listSome } from '../testHistory.ts';
import { CREATES } from '../writeRequests.ts';
import { compareOpenings, type Evidence, type Fact } from './fact.ts';

/** Creates do not count, because the parents of the next ephemeral znode come before it. */
export function findChangesAfterExpiry({ steps, nameOf, labelOf, timeText }: Evidence): Fact[] {
  const facts: Fact[] = [];
  const { openings, isOpenedAfter } = compareOpenings(steps);
  const expiries = new Map<string, SessionEnd>();
  /** The last session of each name that has created an ephemeral znode. */
  const owners = new Map<string, SessionId>();
  for (const [at, step] of steps.entries()) {
    const { session } = step;
    const name = nameOf(session);
    if (name === undefined) continue;
    if (step.kind === 'ended' && step.expired && step.ephemerals.length > 0) {
      // Curator replaces a session that it considers lost, which can be before the expiry.
      if (!isOpenedAfter(owners.get(name) ?? session, openings.get(session)))
        expiries.set(name, step);
    }
    const applied = listApplied(step);
    if (listPossiblyApplied(step).some(({ isEphemeral }) => isEphemeral)) {
      owners.set(name, session);
      expiries.delete(name);
    }
    const end = expiries.get(name);
    const change = applied.find(({ type }) => !CREATES.includes(type));
    if (end === undefined || change === undefined) continue;
    if (!isOpenedAfter(session, openings.get(end.session))) continue;
    expiries.delete(name);
    const notice = steps.find(
      (each) => each.kind === 'toldExpired' && each.session === end.session,
    );
    const rival = steps.findLast(
      (each, index) => index < at && listApplied(each).some(({ path }) => path === change.path),
    );
    const takeover = steps.findLast(
      (each, index) =>
        index < at &&
        listApplied(each).some(
          ({ path, isEphemeral }) => isEphemeral && end.ephemerals.includes(path),
        ),
    );
    facts.push({
      step,
      session,
      text: `${labelOf(session)} had created no ephemeral znode since the session of ${labelOf(end.session)} expired at ${timeText(end.timeMs)} and lost ${listSome(end.ephemerals)}`,
      shownBy: [end, notice, openings.get(session), rival, takeover],
    });
  }
  return facts;
}
