/** Each violation that "Break a rule" reports is true of the simulator's disks and clients. */

import { expect, test } from 'vitest';
import type { ClientViolation } from '../../../../../src/extras/lab/rules/clientViolation.ts';
import { findViolations } from '../../../../../src/extras/lab/rules/findViolations.ts';
import {
  buildRuleExampleRun,
  type Rule,
  RULES,
} from '../../../../../src/extras/lab/rules/rules.ts';
import { generateRuleVariation } from '../../../../../src/extras/lab/rules/variations.ts';
import { formatRun } from '../../../../../src/inspect/runs/formatRun.ts';
import type { Run } from '../../../../../src/inspect/runs/run.ts';
import { SimRandom } from '../../../../../src/platform/sim/simRandom.ts';
import { sampleSize, TEST_SEED } from '../../../seed.ts';
import { GroundTruth, isWrite } from './groundTruth.ts';
import { drawWrite } from './randomAnswers.ts';

/** A variation of the rule's example, with further writes of every kind after some of its requests. */
function drawRun(rule: Rule, seed: number): Run {
  const random = new SimRandom(seed, `writes of ${rule.id}`);
  const run = generateRuleVariation(rule, seed);
  const commands = run.commands.flatMap((timed) => {
    const [, client, path] = /^(?:create|read) (\w+) (\S+)/.exec(timed.command) ?? [];
    if (client === undefined || path === undefined || random.chance(0.5)) return [timed];
    return [timed, { ...timed, command: drawWrite(random, client, path) }];
  });
  return { ...run, commands };
}

function isTrue(violation: ClientViolation, truth: GroundTruth): boolean {
  const onPath = truth.requests.filter(({ request }) => request.path === violation.path);
  const writeAt = (timeMs: number) =>
    onPath.filter(
      (each) => isWrite(each) && each.outcome?.kind === 'done' && each.answeredMs === timeMs,
    );
  switch (violation.kind) {
    case 'noReply':
      return onPath.some(({ sentMs, outcome }) => sentMs === violation.sentMs && outcome === null);
    case 'duplicateCreate':
      return writeAt(violation.first.timeMs).length > 0 && writeAt(violation.timeMs).length > 0;
    case 'orphanedEphemeral':
      return (
        truth.knowsOfLoss.has(violation.owner.client) &&
        onPath.some(
          ({ client, request }) =>
            client === violation.owner.client && 'kind' in request && request.kind === 'ephemeral',
        )
      );
    default: {
      const write = writeAt(violation.write.timeMs).at(-1);
      const leader = truth.newestLeader;
      if (write === undefined || leader === null) return false;
      return truth.isOnDisk(leader, write) === (violation.kind !== 'lostWrite');
    }
  }
}

test.each(RULES)(
  'without “$name”, each violation is what it is called, and with it there is none',
  (rule) => {
    const seeds = Array.from({ length: sampleSize(12, 150) }, (_, at) => TEST_SEED + at);
    let count = 0;
    for (const run of [
      buildRuleExampleRun(rule, false),
      ...seeds.map((seed) => drawRun(rule, seed)),
    ]) {
      const truth = new GroundTruth(run);
      for (const violation of findViolations(run)) {
        truth.playback.playUntil(violation.timeMs);
        expect(isTrue(violation, truth), `${violation.kind} in:\n${formatRun(run)}`).toBe(true);
        count += 1;
      }
      const kept = { ...run, setup: { ...run.setup, withoutRule: null } };
      expect(findViolations(kept), formatRun(kept)).toEqual([]);
    }
    expect(count).toBeGreaterThan(0);
  },
);
