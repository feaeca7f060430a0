/** Validates the rule that a run or a lesson names after `without`. */

import { FIX_IDS, RULE_IDS, type RuleId } from '../../../core/base/ruleSwitches.ts';
import { RunTextError } from '../runTextError.ts';

/** @throws RunTextError if there is no such rule */
export function parseRuleId(text: string | null): RuleId | null {
  if (text === null) return null;
  const id = [...RULE_IDS, ...FIX_IDS].find((each) => each === text);
  if (id !== undefined) return id;
  throw new RunTextError(
    `There is no rule "${text}" to turn off. The rules are: ${RULE_IDS.join(', ')}.`,
  );
}
