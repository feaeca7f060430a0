/** Events and Messages while another tab of the side panel is in front. */

import { expect, onTestFinished, test, vi } from 'vitest';
import { page } from 'vitest/browser';
import { sid } from '../../src/core/wire/ids.ts';
import { Throttle } from '../../src/ui/base/scheduling/throttle.ts';
import EventList from '../../src/ui/views/explain/EventList.svelte';
import MessagesPanel from '../../src/ui/views/messages/MessagesPanel.svelte';
import { FakeStage } from './harness/fakeStage.ts';
import { show } from './harness/shown.svelte.ts';
import { electionOfThree } from './harness/simulated.ts';

test.each([
  ['Events', EventList, 'reason', /was elected/],
  ['Messages', MessagesPanel, 'sequence-count', /^[1-9]/],
])('hidden, %s follows an election but does no work for pings', async (_, panel, testId, text) => {
  const fake = await FakeStage.listening();
  fake.cluster.listsPings = true;
  show(panel, { cluster: fake.cluster, isActive: false });
  await fake.addEvents(await electionOfThree());
  await expect.element(page.getByTestId(testId)).toHaveTextContent(text);

  const request = vi.spyOn(Throttle.prototype, 'request');
  onTestFinished(() => request.mockRestore());
  const event = { topic: 'zab', type: 'pingCheck', synced: [], voterCount: 3 } as const;
  await fake.addEvents([{ sid: sid(3), timeMs: 60_000, wallTimeMs: 60_000, sequence: 1e6, event }]);
  expect(request).not.toHaveBeenCalled();
});
