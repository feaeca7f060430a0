/** Finds the writes that follow one of the same kind and path that was applied without a reply. Pure. */

import type { SessionId } from '../../../core/wire/ids.ts';
import { OpCode } from '../../../core/wire/opCodes.ts';
import type { Call } from '../clientLog.ts';
import { type ClientStep, isWrite, listApplied } from '../clientStep.ts';
import { CREATES, writeName, WRITES } from '../writeRequests.ts';
import { compareOpenings, type Evidence, type Fact } from './fact.ts';

/**
 * Compares paths and not bytes, because the usual retry reads again and passes the new version.
 * The first repeat that is refused and the first that is applied each get the fact.
 */
export function findRepeatedWrites({
  steps: executed,
  nameOf,
  labelOf,
  timeText,
}: Evidence): Fact[] {
  // A held write can be applied after its retry, so this needs the order in which the client acted.
  const steps = executed.toSorted((one, other) => (one.tappedMs ?? 0) - (other.tappedMs ?? 0));
  const facts: Fact[] = [];
  const { isOpenedAfter } = compareOpenings(steps);
  /** The last unanswered write of each name and kind, with the refused repeat that followed it. */
  const lost = new Map<string, { readonly first: Call; refused?: Call }>();
  const previous = new Map<SessionId, ClientStep>();
  /** The keys of `lost` for each path. */
  const keysByPath = new Map<string, Set<string>>();
  for (const step of steps) {
    const { session } = step;
    const before = previous.get(session);
    previous.set(session, step);
    const applied = listApplied(step);
    if (isWrite(step) && step.sentAt >= 0) {
      const writes = step.operations.filter(({ type }) => WRITES.has(type));
      const kinds = writes.map(({ type, askedPath }) => [writeName(type), askedPath]);
      // Sessions without a name count as one client.
      const key = JSON.stringify([nameOf(session) ?? null, kinds]);
      const earlier = lost.get(key);
      const isRepeat =
        earlier !== undefined &&
        step.sentAt >= earlier.first.settledAt &&
        (session === earlier.first.session || isOpenedAfter(session, earlier.first));
      const isFirstRefusal = step.error !== null && earlier?.refused === undefined;
      if (isRepeat && (applied.length > 0 || isFirstRefusal)) {
        const { first, refused } = earlier;
        const what =
          first.type === OpCode.multi
            ? 'multi'
            : `${writeName(first.type)} of ${first.operations[0]?.path}`;
        const text = `${labelOf(first.session)}'s earlier ${what} was applied at ${timeText(first.timeMs)} without a reply`;
        facts.push({ step, session, text, shownBy: [first, refused, before] });
        if (applied.length > 0) lost.delete(key);
        else earlier.refused = step;
      }
      if (step.state === 'unanswered' && applied.length > 0) {
        lost.set(key, { first: step });
        for (const { path } of applied)
          keysByPath.set(path, (keysByPath.get(path) ?? new Set<string>()).add(key));
      }
    }
    // Once its client has deleted or recreated the znode, the next such write is not a retry.
    const renewed = applied.filter(({ type }) => type === OpCode.delete || CREATES.includes(type));
    for (const path of step.kind === 'ended' ? step.ephemerals : renewed.map((each) => each.path)) {
      for (const key of keysByPath.get(path) ?? []) {
        const first = lost.get(key)?.first;
        if (first && first !== step && nameOf(first.session) === nameOf(session)) lost.delete(key);
      }
    }
  }
  return facts;
}
