/** The lab's example run for each rule causes no violation unless that rule's mutant is applied. */

import { expect } from 'vitest';
import { RULES, buildRuleExampleRun } from '../../../../../src/extras/lab/rules/rules.ts';
import { RULE_MUTANTS } from '../../../../sim/mutants/ruleMutants.ts';
import { play } from '../../../extras/lab/rules/play.ts';
import { trap } from './trap.ts';

for (const rule of RULES) {
  trap(
    `the example run for "${rule.name}" causes no violation`,
    [RULE_MUTANTS[rule.id].name],
    () => {
      expect(play(buildRuleExampleRun(rule, true))).toEqual({ violations: [], broken: [] });
    },
  );
}
