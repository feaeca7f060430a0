/** The page's checker does not make a student wait for the checks of runs that have been changed since. */

import { expose } from 'comlink';
import { expect, onTestFinished, test } from 'vitest';
import { buildChallengeRun } from '../../src/extras/lab/challenges/challenge.ts';
import { CHALLENGES } from '../../src/extras/lab/challenges/challenges.ts';
import { ChallengeChecker } from '../../src/extras/lab/pages/learn/challenges/challengeChecker.svelte.ts';

test('of the runs that arrive during a check, only the newest is checked', async () => {
  const { port1, port2 } = new MessageChannel();
  let checkCount = 0;
  expose(() => [{ timeMs: 0, text: `check ${++checkCount}` }], port1);
  const checker = new ChallengeChecker(() =>
    Object.assign(port2, { onerror: null, terminate: () => port2.close() }),
  );
  onTestFinished(() => checker.close());
  const [challenge = expect.fail()] = CHALLENGES;
  const runs = Array.from({ length: 10 }, () => buildChallengeRun(challenge));
  for (const run of runs) checker.check(challenge, run);
  await expect.poll(() => checker.checkedRun).toBe(runs.at(-1));
  expect(checker.getStatus(0)?.text).toBe('check 2');
});
