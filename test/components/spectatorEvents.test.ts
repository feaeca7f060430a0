/** A page and the events of another tab's watch-only guest. */

import { expect, onTestFinished, test, vi } from 'vitest';
import { page } from 'vitest/browser';
import type { ProbeEvent } from '../../src/core/ports/probe.ts';
import { sessionId, sid, zxid } from '../../src/core/wire/ids.ts';
import { OpCode } from '../../src/core/wire/opCodes.ts';
import { NOT_STARTED } from '../../src/core/ports/serverStatus.ts';
import { frameBudget } from '../../src/ui/base/scheduling/frameBudget.ts';
import MessagesPanel from '../../src/ui/views/messages/MessagesPanel.svelte';
import { FakeStage } from './harness/fakeStage.ts';
import { show } from './harness/shown.svelte.ts';
import { electionOfThree } from './harness/simulated.ts';

const SPECTATOR = 4;
const OBSERVER = 5;

async function openRoom(): Promise<FakeStage> {
  const fake = await FakeStage.listening();
  const seat = { ...NOT_STARTED, kind: 'observer', disk: 'elsewhere', presence: 'here' } as const;
  const event = {
    topic: 'room',
    type: 'seat',
    peer: sid(SPECTATOR),
    seat: { ...seat, isWatcher: true },
  } as const;
  await fake.addEvents([
    ...(await electionOfThree()),
    { sid: sid(1), timeMs: 60_000, wallTimeMs: 60_000, sequence: 0, event },
  ]);
  return fake;
}

const serving: ProbeEvent = { topic: 'peer', type: 'zabState', state: 'BROADCAST' };
const dropped = (learner: number): ProbeEvent => ({
  topic: 'zab',
  type: 'learnerDropped',
  learner: sid(learner),
  reason: 'it left',
});

const applied = (txnType: number): ProbeEvent => ({
  topic: 'txn',
  type: 'applied',
  zxid: zxid(0x900000001n),
  sessionId: sessionId(1n),
  txnType,
  path: null,
});

test.each([
  ['from a spectator waits for the next second', SPECTATOR, serving, false],
  ['about a spectator waits for the next second', 3, dropped(SPECTATOR), false],
  ['of a new session waits for the next second', 3, applied(OpCode.createSession), false],
  ['of a session’s end is drawn at once', 3, applied(OpCode.closeSession), true],
  ['of a write is drawn at once', 3, applied(OpCode.setData), true],
  ['from another observer is drawn at once', OBSERVER, serving, true],
  ['about another observer is drawn at once', 3, dropped(OBSERVER), true],
])('an event %s', async (_what, from, event, isUrgent) => {
  const { cluster } = await openRoom();
  const draw = vi.spyOn(frameBudget, 'draw');
  onTestFinished(() => draw.mockRestore());
  const { version } = cluster;
  const record = { sid: sid(from), timeMs: 61_000, wallTimeMs: 61_000, sequence: 1e6, event };
  cluster.addEvents({ sid: sid(from), records: [record], missedCount: 0 });
  expect(draw.mock.calls.length > 0).toBe(isUrgent);
  await expect.poll(() => cluster.version, { timeout: 5_000 }).toBeGreaterThan(version);
});

test('Show all asks for the messages of the other spectators', async () => {
  const fake = await openRoom();
  show(MessagesPanel, { cluster: fake.cluster });
  expect(fake.showsSpectators).toBe(false);
  await page.getByRole('button', { name: 'Show all' }).click();
  await expect.poll(() => fake.showsSpectators).toBe(true);
});
