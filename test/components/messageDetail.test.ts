/** The details of one message in the sequence view, on a narrow screen. */

import { expect, test } from 'vitest';
import { page } from 'vitest/browser';
import { Timeline } from '../../src/events/model/timeline/timeline.ts';
import { Membership } from '../../src/events/recording/membership.ts';
import MessageDetail from '../../src/ui/views/messages/MessageDetail.svelte';
import { show } from './harness/shown.svelte.ts';
import { electionOfThree } from './harness/simulated.ts';

/** The width left on a 390-pixel phone inside the page and card margins. */
const PHONE_PIXELS = 324;

test('a phone shows every line of a message in full', async () => {
  const timeline = new Timeline({ self: 1, membership: Membership.ofCount(3) });
  for (const record of await electionOfThree()) {
    timeline.add({ sid: record.sid, records: [record], missedCount: 0 });
  }
  const messages = timeline.rows.filter((row) => row.type === 'message');
  expect(messages.length).toBeGreaterThan(20);
  const [first] = messages;
  if (first === undefined) return;
  await page.viewport(390, 844);
  const { host, change } = show(MessageDetail, { row: first, timeline, onclose: () => undefined });
  host.style.width = `${PHONE_PIXELS}px`;
  for (const row of messages) {
    change({ row });
    const detail = host.querySelector('section');
    expect(detail?.scrollWidth, host.textContent).toBeLessThanOrEqual(PHONE_PIXELS);
  }
});
