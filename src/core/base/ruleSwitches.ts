/**
 * Switch points that let the simulator turn off one rule of the protocol, so that the lab can show
 * what the rule is for. A switch point is a call to {@link isRuleOff}. Builds of real servers
 * replace every such call with `false` (`scripts/vite/stripRuleSwitches.ts`).
 */

/** Saved runs and lessons contain these ids (`without=quorum`), so they must not change. */
export const RULE_IDS = [
  'quorum',
  'everybody',
  'majority',
  'history',
  'observers',
  'flush',
  'catchUp',
  'epoch',
  'ephemerals',
  'noWayBack',
  'bothMajorities',
] as const;

/**
 * Switching off a fix restores what Apache ZooKeeper did without it, for the lessons about real bugs. The number is
 * the issue in Apache's tracker.
 */
export const FIX_IDS = ['fix-1154', 'fix-1549', 'fix-2845', 'fix-2959', 'fix-4785'] as const;

export type RuleId = (typeof RULE_IDS)[number] | (typeof FIX_IDS)[number];

/** Shared by all servers of one simulated ensemble. Real servers have none. */
export interface RuleSwitches {
  readonly disabledRule: RuleId;
}

export function isRuleOff(switches: RuleSwitches | undefined, rule: RuleId): boolean {
  return switches?.disabledRule === rule;
}
