/** Each verdict of a challenge, and each sentence on the way to it, is true of the simulator's disks and clients. */

import { expect, test } from 'vitest';
import { CHALLENGES } from '../../../../../src/extras/lab/challenges/challenges.ts';
import { checkChallenge } from '../../../../../src/extras/lab/challenges/checkChallenge.ts';
import { readZnodeText } from '../../../../../src/extras/lab/znodeText.ts';
import { servingLeader } from '../../../../../src/extras/lab/servingLeader.ts';
import { formatRun } from '../../../../../src/inspect/runs/formatRun.ts';
import { sampleSize, TEST_SEED } from '../../../seed.ts';
import { GroundTruth, isWrite, type TrueRequest } from './groundTruth.ts';
import { drawAnswer } from './randomAnswers.ts';

const unanswered = ({ requests }: GroundTruth): readonly TrueRequest[] =>
  requests.filter((each) => isWrite(each) && each.outcome?.kind === 'unknown');

const acknowledged = ({ requests }: GroundTruth): readonly TrueRequest[] =>
  requests.filter((each) => isWrite(each) && each.outcome?.kind === 'done');

/** A majority has the write on disk, so every later leader has it too. */
function isCommitted(truth: GroundTruth, write: TrueRequest): boolean {
  const { ensemble } = truth;
  const entry = truth.entryOf(write);
  const holders = ensemble.sids.filter((sid) => truth.isOnDisk(sid, write));
  return entry?.isRefused === false && holders.length > ensemble.sids.length / 2;
}

const leaders = ({ ensemble }: GroundTruth): readonly number[] =>
  ensemble.sids
    .filter((sid) => ensemble.machine(sid).world?.clock.running === true && ensemble.serving(sid))
    .filter((sid) => ensemble.status(sid)?.state === 'LEADING')
    .map(Number);

/** No write that was sent in the last three seconds has succeeded, and the next would not either. */
function isOutage(truth: GroundTruth): boolean {
  const sinceMs = truth.playback.position.timeMs - 3_000;
  return (
    servingLeader(truth.ensemble) === null &&
    acknowledged(truth).every(({ sentMs }) => sentMs < sinceMs)
  );
}

/** Whether the outcome that each challenge asks for is there now. */
const OUTCOMES: Readonly<Record<string, (truth: GroundTruth) => boolean>> = {
  'one-cut': isOutage,
  observers: isOutage,
  'all-crash': (truth) =>
    unanswered(truth).every(({ client }) => client !== 'Alice') &&
    truth.ensemble.sids.every((sid) => truth.ensemble.serving(sid)),
  'two-leaders': (truth) => leaders(truth).length === 2,
  'first-leader': (truth) => leaders(truth).includes(1),
  'read-the-past': (truth) =>
    truth.requests.some(
      ({ request, sentMs, outcome }) =>
        request.op === 'read' &&
        outcome !== null &&
        outcome.kind !== 'unknown' &&
        acknowledged(truth).some(
          (write) =>
            write.request.path === request.path &&
            write.answeredMs <= sentMs &&
            (truth.entryOf(write)?.zxid ?? 0n) > outcome.zxid,
        ),
    ),
  'lost-tail': (truth) =>
    truth.requests.some(
      (each) => truth.entryOf(each)?.isRefused === false && truth.listDroppers(each).length > 0,
    ),
  'two-owners': (truth) => {
    const leader = servingLeader(truth.ensemble);
    const isTaken = leader !== null && readZnodeText(truth.ensemble, leader, '/lock') === 'mine';
    const isReleased = acknowledged(truth).some(({ request }) => request.op === 'delete');
    return isTaken && !isReleased && !truth.knowsOfLoss.has('Alice');
  },
  'no-answer': (truth) => unanswered(truth).some((write) => isCommitted(truth, write)),
  'lost-write': (truth) => {
    const leader = servingLeader(truth.ensemble);
    return leader !== null && acknowledged(truth).some((write) => !truth.isOnDisk(leader, write));
  },
};

/** What must hold whenever the checker says so. */
const SENTENCES: readonly (readonly [RegExp, (truth: GroundTruth, sid: number) => boolean])[] = [
  [
    /^Every write was answered/,
    ({ requests }) =>
      requests.every((each) => !isWrite(each) || (each.outcome?.kind ?? 'unknown') !== 'unknown'),
  ],
  [
    /it was not committed/,
    (truth) =>
      unanswered(truth).length > 0 && !unanswered(truth).some((write) => isCommitted(truth, write)),
  ],
  [
    /refused it/,
    (truth) => unanswered(truth).some((write) => truth.entryOf(write)?.isRefused === true),
  ],
  [
    /^Alice got no answer to a write/,
    (truth) => unanswered(truth).some(({ client }) => client === 'Alice'),
  ],
  [
    /^(?:Only s|S)erver (\d) (?:leads|believes|is the leader)/,
    (truth, sid) => leaders(truth).includes(sid),
  ],
  [/has every acknowledged write/, (truth) => OUTCOMES['lost-write']?.(truth) === false],
  [/^There is no leader/, (truth) => servingLeader(truth.ensemble) === null],
];

/** The checker plays this long after the last command. */
const LAST_WAIT_MS = 10_000;

test.each(CHALLENGES)('“$name” is solved exactly if its outcome happens', (challenge) => {
  const isReached = OUTCOMES[challenge.id] ?? expect.fail();
  const seen = new Set<string>();
  for (let seed = TEST_SEED; seed < TEST_SEED + sampleSize(24, 300); seed++) {
    const run = drawAnswer(challenge, seed);
    const statuses = checkChallenge(challenge, run);
    const truth = new GroundTruth(run);
    const where = `Seed ${seed}:\n${formatRun(run)}`;
    for (const status of statuses) {
      truth.playTo(status);
      for (const [sentence, isTrue] of SENTENCES) {
        const match = sentence.exec(status.text);
        if (match !== null && !status.isSolved)
          expect(
            isTrue(truth, Number(match[1])),
            `“${status.text}” at ${status.timeMs}. ${where}`,
          ).toBe(true);
      }
    }
    const { isSolved = false, faultCount = 0 } = statuses.at(-1) ?? {};
    if (faultCount > challenge.faultLimit) continue;
    if (!isSolved) truth.playback.playUntil((run.commands.at(-1)?.timeMs ?? 0) + LAST_WAIT_MS);
    expect(isSolved, where).toBe(isReached(truth));
    for (const each of [isSolved ? 'solved' : 'unsolved', ...(isSolved ? truth.syncMethods : [])])
      seen.add(each);
  }
  const syncMethods = challenge.id === 'lost-tail' ? ['TRUNC', 'SNAP'] : [];
  expect([...seen]).toEqual(expect.arrayContaining(['solved', 'unsolved', ...syncMethods]));
});
