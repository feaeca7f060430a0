/** The questions that a run asks the user, each with the answer that the run then gives. */

import { describe, expect, it } from 'vitest';
import { Playback } from '../../../src/extras/lab/playback.ts';
import { Membership } from '../../../src/events/recording/membership.ts';
import { parseRun } from '../../../src/extras/lab/runText.ts';
import {
  buildLiveQuestions,
  buildPlaybackQuestions,
  type QuizInput,
  type QuizQuestion,
} from '../../../src/events/narration/sentences/quizQuestions.ts';
import { Timeline } from '../../../src/events/model/timeline/timeline.ts';
import type { ProbeRecord } from '../../../src/core/ports/probe.ts';
import { sid } from '../../../src/core/wire/ids.ts';

/** What happens in a run of three servers that elect server 3 first, if all are there. */
function happened(lines: readonly string[], begin = '@0 start 1 2 3'): QuizInput {
  const text = ['tabkeeper run 1', 'ensemble 3 seed=7', begin, ...lines].join('\n');
  const records: ProbeRecord[] = [];
  const playback = new Playback(parseRun(text), {
    record: (record) => void records.push(record),
    client: () => undefined,
  });
  playback.playUntil(30_000);
  const timeline = new Timeline({ self: 1, membership: Membership.ofCount(3), isLab: true });
  timeline.add({ sid: sid(1), records, missedCount: 0 });
  return { explained: timeline.explained, hereBefore: [] };
}

const afterStart = ({ fromMs }: QuizQuestion): boolean => fromMs > 300;

/** All questions in such a run after its first election. */
const asked = (...lines: readonly string[]): readonly QuizQuestion[] =>
  buildPlaybackQuestions(happened(lines)).filter(afterStart);

const askedLive = (...lines: readonly string[]): readonly QuizQuestion[] =>
  buildLiveQuestions(happened(lines)).filter(afterStart);

const short = ({ kind, question, right }: QuizQuestion): string =>
  `${kind}: ${question} ${right ?? 'not known yet'}`;

describe('a run asks the user', () => {
  it('who will lead after the leader has gone', () => {
    expect(asked('@500 crash 3').map(short)).toEqual([
      'leader: Which server will win the election? 2',
    ]);
  });

  it('whether clients can write while servers are away', () => {
    expect(asked('@500 crash 1', '@700 crash 2').map(short)).toEqual([
      'serves: Server 1 is unavailable. Can clients still write? Yes',
      'serves: Server 2 is unavailable. Can clients still write? No',
    ]);
  });

  it('nothing about servers that never were there', () => {
    const questions = buildPlaybackQuestions(happened(['@500 crash 1'], '@0 start 1 2'));
    expect(questions.filter(afterStart).map(short)).toEqual([
      'serves: Server 1 is unavailable. Can clients still write? No',
    ]);
  });

  it.each([
    ['Send what is missing', ['@520 create Alice /b 1', '@600 start 1']],
    ['nothing', ['@600 start 1']],
  ])('what a returning server receives: %s', (right, then) => {
    const questions = asked(
      '@400 client Alice 2',
      '@450 create Alice /a 1',
      '@500 crash 1',
      ...then,
    );
    const sync = questions.find(({ kind }) => kind === 'sync');
    expect(sync?.right ?? 'nothing').toBe(right);
  });

  it('whether a write that only one server has is removed', () => {
    const questions = asked(
      '@400 client Alice 3',
      '@430 create Alice /old 1',
      '@450 partition 3 | 1 2',
      '@451 create Alice /lost 1',
      '@452 crash 3',
      '@5000 heal',
      '@7000 start 3',
    );
    expect(questions.find(({ kind }) => kind === 'sync')?.right).toBe('Truncate its log');
  });

  it('which side of a partition continues', () => {
    const [first] = asked('@500 partition 3 | 1 2');
    expect(first).toMatchObject({
      kind: 'sides',
      choices: ['Server 3', 'Servers 1 and 2', 'No side'],
      right: 'Servers 1 and 2',
    });
    const [none] = asked('@500 partition 3 | 1 | 2');
    expect(none).toMatchObject({ kind: 'sides', right: 'No side' });
    const [unnamed] = asked('@500 partition 3 | 1');
    expect(unnamed).toMatchObject({
      choices: ['Server 3', 'Server 1', 'Server 2', 'No side'],
      right: 'No side',
    });
  });

  it('what happens to an ephemeral znode when its client is cut off', () => {
    const questions = asked(
      '@400 client Alice 1',
      '@450 create Alice /lock 1 ephemeral',
      '@500 cut Alice',
    );
    expect(questions).toMatchObject([
      {
        question:
          'The client that owns the ephemeral znode /lock was disconnected. What will happen to the znode?',
        right: 'Deleted later',
      },
    ]);
  });
});

describe('a room asks the user who will lead after its new leader', () => {
  const question = 'next: Server 2 is the leader now. Who will take over if it fails too?';

  it('and knows no answer while that one stays', () => {
    expect(askedLive('@500 crash 3').map(short)).toEqual([`${question} not known yet`]);
  });

  it('and the answer is the server that then leads', () => {
    const questions = askedLive('@500 crash 3', '@900 start 3', '@1300 crash 2');
    expect(questions.map(short)).toContain(`${question} 3`);
  });

  it('and the answer is nobody if too few are left', () => {
    const next = askedLive('@500 crash 3', '@900 crash 2').find(({ kind }) => kind === 'next');
    expect(next).toMatchObject({
      right: 'Nobody',
      because: 'That leaves 1 of 3 servers, and an election needs 2.',
    });
  });
});
