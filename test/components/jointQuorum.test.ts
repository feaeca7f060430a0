/** The cluster view and the log view show both quorums while a membership change is in flight. */

import { expect, test } from 'vitest';
import { page } from 'vitest/browser';
import type { ConfigView, ProbeEvent, ProbeRecord } from '../../src/core/ports/probe.ts';
import { epoch, sessionId, sid, zxid } from '../../src/core/wire/ids.ts';
import { OpCode } from '../../src/core/wire/opCodes.ts';
import ClusterView from '../../src/ui/views/cluster/ClusterView.svelte';
import TransactionLogs from '../../src/ui/views/logs/TransactionLogs.svelte';
import { FakeStage } from './harness/fakeStage.ts';
import { show } from './harness/shown.svelte.ts';

const configOf = (version: bigint, ...voters: readonly number[]): ConfigView => ({
  version: zxid(version),
  voters: voters.map((voter) => sid(voter)),
  observers: [],
  text: '',
});

const OLD = configOf(0x100000000n, 1, 2, 3);
const NEW = configOf(0x100000001n, 1, 2, 3, 4, 5);

const fromLeader = (fromMs: number, ...events: readonly ProbeEvent[]): readonly ProbeRecord[] =>
  events.map((event, index) => {
    const timeMs = fromMs + index;
    return { sid: sid(1), timeMs, wallTimeMs: timeMs, sequence: timeMs, event };
  });

test('both quorums are shown from the proposal until the commit', async () => {
  const feed = await FakeStage.listening();
  const { host } = show(ClusterView, { cluster: feed.cluster });
  Object.assign(host.style, { display: 'flex', flexDirection: 'column', height: '30rem' });
  show(TransactionLogs, { cluster: feed.cluster });
  const change = { topic: 'txn', zxid: NEW.version } as const;
  await feed.addEvents(
    fromLeader(
      1,
      { topic: 'peer', type: 'state', state: 'LEADING', cause: { kind: 'started' } },
      { topic: 'zab', type: 'established', epoch: epoch(1n), supporters: [] },
      { topic: 'peer', type: 'membership', active: OLD, next: NEW },
      { ...change, type: 'proposed', sessionId: sessionId(1n), txnType: OpCode.reconfig },
      { ...change, type: 'flushed', groupCount: 1, tookMs: 1 },
    ),
  );
  const quorums = page.getByTestId('quorum');
  const logs = page.getByTestId('logs');
  await expect.element(quorums.first()).toMatchTextContent('Old voters 1 of 3, needs 2');
  await expect.element(quorums.last()).toMatchTextContent('New voters 1 of 5, needs 3');
  await expect.element(logs).toMatchTextContent('needs both quorums');

  await feed.addEvents(
    fromLeader(10, { topic: 'peer', type: 'membership', active: NEW, next: null }),
  );
  await expect.element(page.getByTestId('joint-quorum')).not.toBeInTheDocument();
  await expect.element(logs).not.toMatchTextContent('needs both quorums');
  expect(page.getByTestId('member').elements()).toHaveLength(5);
});
