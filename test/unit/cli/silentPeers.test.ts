import { expect, test } from 'vitest';
import { SilentPeers } from '../../../src/cli/silentPeers.ts';
import { epoch, sid, zxid } from '../../../src/core/wire/ids.ts';

/** Server 1's election connections to server 2, which last ten seconds each. */
function dialling() {
  let nowMs = 0;
  let connection = 0;
  const peers = new SilentPeers({ now: () => nowMs });
  const closes = (count: number, by: 'us' | 'them' = 'them') =>
    Array.from({ length: count }, () => {
      const common = { topic: 'connection', port: 'election', peer: sid(2) } as const;
      const event = { ...common, connection: ++connection };
      peers.warningFor({ ...event, type: 'opened', direction: 'dialled', remote: 'zk2:3888' });
      nowMs += 10_000;
      return peers.warningFor({ ...event, type: 'closed', reason: 'closed', by });
    }).filter((warning) => warning !== null);
  const votes = () =>
    peers.warningFor({
      topic: 'election',
      type: 'notificationReceived',
      peer: sid(2),
      state: 'LOOKING',
      vote: { leader: sid(2), zxid: zxid(0n), peerEpoch: epoch(0) },
      round: 1n,
    });
  return { closes, votes };
}

test('four closes get no warning, however long they take, and the fifth does', () => {
  const { closes } = dialling();
  expect(closes(4)).toEqual([]);
  expect(closes(1)).toEqual([expect.stringMatching(/server 2 at zk2:3888 .*\(5 in a row\)/)]);
});

test('a vote from the peer starts the count again', () => {
  const { closes, votes } = dialling();
  closes(4);
  votes();
  expect(closes(4)).toEqual([]);
  expect(closes(1)).toHaveLength(1);
});

test('connections that this server closes do not count', () => {
  expect(dialling().closes(10, 'us')).toEqual([]);
});

test('the warning does not blame only a proxy', () => {
  expect(dialling().closes(5)).toEqual([
    expect.stringMatching(/its log .*TLS.*SASL.*ports.*proxy/),
  ]);
});
