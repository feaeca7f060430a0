import { assert, expect, it } from 'vitest';
import type { ProbeRecord } from '../../../src/core/ports/probe.ts';
import { MessagePairs } from '../../../src/events/model/timeline/messagePairs.ts';
import { readTabFilm } from './replay/tabFilms.ts';

const vote = readTabFilm('survivor').records.find(({ event }) => event.type === 'notificationSent');
const timeOf = ({ timeMs }: ProbeRecord) => timeMs;

it.each([
  ['a slow link', [0, 1_800], 925, 0],
  ['a lost copy and clocks that differ slightly', [0, 400], 398, 400],
  ['clocks that differ a lot', [600], 0, 600],
  ['a partition that held the first copy', [0, 9_150], 9_000, undefined],
])(
  'a repeated vote is paired with no other copy than the one that arrived, despite %s',
  (_, sendTimes, arrivalMs, sentMs) => {
    assert(vote !== undefined);
    const pairs = new MessagePairs();
    const join = (end: 'sent' | 'received', timeMs: number) =>
      pairs.join(
        { ...vote, timeMs },
        { kind: 'vote', from: 1, to: 2, end, key: '' },
        timeMs,
        timeOf,
      );
    for (const timeMs of sendTimes) join('sent', timeMs);
    expect(join('received', arrivalMs).row.sent?.timeMs).toBe(sentMs);
  },
);
