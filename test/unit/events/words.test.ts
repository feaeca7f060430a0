/** The short texts for zxids and messages, and the explanation of a server's role. */

import { expect, it } from 'vitest';
import { describeMarkRow, formatMessageLabel } from '../../../src/events/messageLabels.ts';
import { Membership } from '../../../src/events/membership.ts';
import { Timeline } from '../../../src/events/timeline.ts';
import { formatPaddedZxid, zxidText } from '../../../src/events/zxidText.ts';
import { sid, zxid } from '../../../src/core/wire/ids.ts';
import { wholeStory } from './simulatedStory.ts';

it('a zxid is hexadecimal, optionally padded to sixteen digits', () => {
  expect(zxidText(zxid(0x200000006n))).toBe('0x200000006');
  expect(formatPaddedZxid(zxid(0x200000006n))).toBe('0x0000000200000006');
});

it('a write appears as its steps: save, saved, saved by enough', async () => {
  const timeline = new Timeline({ self: 1, membership: Membership.ofCount(3) });
  timeline.add({ sid: sid(1), records: await wholeStory(), missedCount: 0 });
  const told = timeline.rows.map((row) =>
    row.type === 'message' ? formatMessageLabel(row) : (describeMarkRow(row.record)?.text ?? ''),
  );
  const from = told.indexOf('save 0x100000002');
  const enough = told.findIndex((text) =>
    /^0x100000002 is saved by [23]: that is enough\.$/.test(text),
  );
  expect(from).toBeGreaterThan(0);
  // The leader's own disk counts too.
  const write = told.slice(from, told.lastIndexOf('0x100000002 is committed') + 1);
  expect(write).toEqual(
    expect.arrayContaining([
      'save 0x100000002',
      'saved 0x100000002',
      'Has saved 0x100000002 itself.',
      '0x100000002 is committed',
    ]),
  );
  expect(enough).toBeLessThan(told.indexOf('0x100000002 is committed'));
  expect(enough).toBeGreaterThan(told.indexOf('saved 0x100000002'));
});

it('the zxid of an empty disk is shown in words', () => {
  expect(zxidText(zxid(-1n))).toBe('none (empty disk)');
});
