import { assert, describe, expect, it } from 'vitest';
import { RULE_IDS } from '../../../../../src/core/base/ruleSwitches.ts';
import { LabHost } from '../../../../../src/extras/lab/labHost.ts';
import type { LabReply } from '../../../../../src/extras/lab/labMessages.ts';
import { NO_LISTENER } from '../../../../../src/extras/lab/labWorld.ts';
import { Playback } from '../../../../../src/extras/lab/playback.ts';
import { describeViolation } from '../../../../../src/extras/lab/rules/clientViolation.ts';
import {
  type Rule,
  RULES,
  buildRuleExampleRun,
} from '../../../../../src/extras/lab/rules/rules.ts';
import { generateRuleVariation } from '../../../../../src/extras/lab/rules/variations.ts';
import { formatRun } from '../../../../../src/inspect/runs/formatRun.ts';
import { parseRun } from '../../../../../src/extras/lab/runText.ts';
import { play } from './play.ts';

const WRITTEN = 'wrote 42 to /hello, which was acknowledged at ….';
const MISSING = 'On that server, /hello does not exist.';
const CREATED_TWICE =
  'Alice created /lock at …. Bob created it too at …, and both were told that they succeeded.';

/** Times are elided because they depend on random delays. */
const DESCRIPTIONS: Readonly<Record<Rule['id'], string>> = {
  quorum: `Alice ${WRITTEN} Server 2 is now the leader. ${MISSING}`,
  everybody:
    'Alice sent a request for /hello at …. Server 3 is serving, but has not replied after ….',
  majority: CREATED_TWICE,
  history: `Alice ${WRITTEN} Server 1 is now the leader. ${MISSING}`,
  observers: `Bob ${WRITTEN} … later, server 4 still tells Alice that /hello does not exist.`,
  flush: `Alice ${WRITTEN} Bob is now connected to server 1. ${MISSING}`,
  catchUp: `Alice ${WRITTEN} … later, server 1 still tells Bob that /hello does not exist.`,
  epoch: CREATED_TWICE,
  ephemerals:
    "Alice's session ended at …. Its ephemeral znode /lock still exists, so Bob cannot create it.",
  noWayBack: `Alice ${WRITTEN} Alice has moved to server 3, which is behind and says that /hello does not exist. The leader still has the write.`,
  bothMajorities: CREATED_TWICE,
};

const VARIATION_COUNT = 20;

/** Turning off one of these rules also breaks an invariant between the servers. */
const BREAKS_INVARIANT = [
  'quorum',
  'majority',
  'history',
  'observers',
  'flush',
  'epoch',
  'noWayBack',
  'bothMajorities',
];

describe('without the rule', () => {
  it.each(RULES)('"$name", a client observes a violation', (rule) => {
    const { violations, broken } = play(buildRuleExampleRun(rule, false));
    const descriptions = violations.map((violation) =>
      describeViolation(violation).replaceAll(/[\d,.]+ m?s\b/g, '…'),
    );
    expect(descriptions).toEqual([DESCRIPTIONS[rule.id]]);
    expect(broken.length > 0).toBe(BREAKS_INVARIANT.includes(rule.id));
  });

  it.each(RULES)('"$name", variations cause violations too, but never with the rule on', (rule) => {
    const runs = Array.from({ length: VARIATION_COUNT }, (_, at) =>
      generateRuleVariation(rule, at + 1),
    );
    for (const run of runs) {
      const kept = { ...run, setup: { ...run.setup, withoutRule: null } };
      expect(play(kept), formatRun(kept)).toEqual({ violations: [], broken: [] });
    }
    const violating = runs.filter((run) => play(run).violations.length > 0);
    expect(violating.length).toBeGreaterThan(1);
  });
});

it('every rule switch has a short example run', () => {
  expect(RULES.map(({ id }) => id)).toEqual(RULE_IDS);
  for (const rule of RULES) {
    const run = buildRuleExampleRun(rule, false);
    const { setup, commands } = parseRun(formatRun(run));
    expect({ setup, commands }).toEqual(run);
    expect(setup.withoutRule).toBe(rule.id);
    expect(commands.length).toBeLessThanOrEqual(10);
  }
});

it('a disabled rule affects only its own ensemble', () => {
  const [rule] = RULES;
  assert(rule?.id === 'quorum');
  const runs = [buildRuleExampleRun(rule, false), buildRuleExampleRun(rule, true)].map((run) => {
    const violations: string[] = [];
    const listener = { ...NO_LISTENER, broken: (message: string) => violations.push(message) };
    return { playback: new Playback(run, listener), violations };
  });
  for (let timeMs = 0; timeMs <= 2_000; timeMs += 10) {
    for (const { playback } of runs) playback.playUntil(timeMs);
  }
  expect(runs.map(({ violations }) => violations.length > 0)).toEqual([true, false]);
});

it('a run that names an unknown rule is refused', () => {
  const text = 'tabkeeper run 1\nensemble 3 without=gravity\n@0 start 1 2 3';
  const replies: LabReply[] = [];
  const host = new LabHost(
    (reply) => replies.push(reply),
    () => {},
  );
  host.handle({ type: 'open', id: 1, run: parseRun(text), untilMs: 0 });
  const message = expect.stringContaining('There is no rule "gravity" to turn off.');
  expect(replies).toEqual([{ type: 'refused', id: 1, message }]);
});
