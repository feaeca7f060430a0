/** The names and explanations of messages. */

import { expect, it } from 'vitest';
import { sid } from '../../../src/core/wire/ids.ts';
import { Membership } from '../../../src/events/membership.ts';
import {
  describeMarkRow,
  explainMessage,
  formatMessageLabel,
} from '../../../src/events/text/messageLabels.ts';
import { Timeline } from '../../../src/events/timeline/timeline.ts';
import { wholeStory } from './simulatedStory.ts';

const timeline = new Timeline({ self: 1, membership: Membership.ofCount(3) });
timeline.add({ sid: sid(1), records: await wholeStory(), missedCount: 0 });

it('a write appears as its steps, in order and under ZooKeeper’s names', () => {
  const texts = timeline.rows.map((row) =>
    row.type === 'message' ? formatMessageLabel(row) : describeMarkRow(row.record)?.text,
  );
  const steps = [
    'REQUEST create /color',
    'PROPOSAL 0x100000002',
    'ACK 0x100000002',
    'A quorum acknowledged 0x100000002, so server 3 committed it.',
    'COMMIT 0x100000002',
  ];
  expect([...new Set(texts)].filter((text) => steps.includes(text ?? ''))).toEqual(steps);
  expect(texts).toContain('Server 3 wrote 0x100000002 to its own log.');
});

it('every message of elections, syncs and writes has an explanation that names its sender', () => {
  const messages = timeline.rows.filter((row) => row.type === 'message');
  expect(new Set(messages.map(({ kind }) => kind)).size).toBeGreaterThanOrEqual(6);
  for (const row of messages) {
    expect(explainMessage(row)).toMatch(new RegExp(`^Servers? ${row.from} (?!.*unknown type)`));
  }
});
