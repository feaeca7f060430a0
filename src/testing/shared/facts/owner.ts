/** Finds the writes that delete another session's ephemeral znode, or fail because it exists. Pure. */

import { ErrorCode } from '../../../core/wire/errorCodes.ts';
import { OpCode } from '../../../core/wire/opCodes.ts';
import type { Call } from '../clientLog.ts';
import { hasUnknownOutcome, isWrite } from '../clientStep.ts';
import { CREATES } from '../writeRequests.ts';
import type { Evidence, Fact } from './fact.ts';

export function findOwners({ steps, labelOf }: Evidence): Fact[] {
  const facts: Fact[] = [];
  /** The write that has created each ephemeral znode. */
  const creations = new Map<string, Call>();
  /** A write with an unknown outcome may have replaced these znodes. */
  const unsure = new Set<string>();
  for (const step of steps) {
    if (step.kind === 'unrecorded') creations.clear();
    if (step.kind === 'ended') for (const path of step.ephemerals) creations.delete(path);
    if (!isWrite(step)) continue;
    const { session, operations, error } = step;
    if (hasUnknownOutcome(step))
      for (const { type, path } of operations) if (CREATES.includes(type)) unsure.add(path);
    /** A multi can collide with a znode that it has created itself. */
    const earlier = new Set<string>();
    for (const { type, path, isEphemeral, refusal } of operations) {
      const isApplied = error === ErrorCode.Ok;
      const collides = (step.type === OpCode.multi ? refusal : error) === ErrorCode.NodeExists;
      const creation = unsure.has(path) || earlier.has(path) ? undefined : creations.get(path);
      const isNotable = collides || (isApplied && type === OpCode.delete);
      if (isNotable && creation !== undefined && creation.session !== session) {
        const text = `${path} was an ephemeral znode of ${labelOf(creation.session)}`;
        facts.push({ step, session, text, shownBy: [creation] });
      }
      // The events do not say what a page's multi does to each of its paths.
      if (type !== OpCode.delete && type !== OpCode.multi && !CREATES.includes(type)) continue;
      earlier.add(path);
      if (isApplied && isEphemeral) creations.set(path, step);
      else if (isApplied) creations.delete(path);
    }
  }
  return facts;
}
