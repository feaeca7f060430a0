/** The headline says what a transaction did, and why an ephemeral znode has gone. */

import { expect, test } from 'vitest';
import { Op, ZooKeeper } from '../../../../src/client/zooKeeper.ts';
import { CreateMode } from '../../../../src/core/wire/createModes.ts';
import { OPEN_ACL_UNSAFE } from '../../../../src/core/wire/dataRecords.ts';
import { openRoom } from '../../ui/truth/headlines.ts';

/** Server 2 leads, and the headline is that of tab 1. */
async function openClient(sid: number) {
  const room = await openRoom({ isSlow: false });
  room.page(1).tab.seated.eventSharing.watch(['txn', 'packet'], 200);
  const client = new ZooKeeper(room.page(sid).tab.seated.clientWorld, {
    addresses: [`tab-${sid}`],
    sessionTimeoutMs: 10_000,
  });
  const after = async (action: unknown, waitMs = 1_000): Promise<string> => {
    await Promise.all([action, room.room.run(waitMs)]);
    return room.page(1).read().headline;
  };
  await after(client.create('/lock', '', { mode: CreateMode.EPHEMERAL }));
  return { room, client, after };
}

test('each write has its verb, and a deleted subtree its top znode', async () => {
  const { client, after } = await openClient(3);
  const remove = (...paths: string[]) => client.multi(paths.map((path) => Op.delete(path)));
  const leaves = Array.from({ length: 20 }, (_, at) => `/app/setting-${at}`);
  const paths = [...leaves, '/a', '/ab', '/hello/x'];
  expect(await after(client.create('/app'))).toContain('the creation of /app.');
  expect(await after(client.setData('/app', 'x'))).toContain('the change to /app.');
  expect(await after(client.setACL('/app', OPEN_ACL_UNSAFE))).toContain('the new ACL of /app.');
  expect(await after(client.multi(paths.map((path) => Op.create(path))))).toContain(
    'the change to several znodes.',
  );
  expect(await after(remove(...leaves, '/app'))).toContain('the deletion of /app.');
  expect(await after(remove('/ab', '/a'))).toContain('the deletion of several znodes.');
  expect(await after(client.multi([Op.delete('/hello/x'), Op.setData('/hello', '')]))).toContain(
    'the change to several znodes.',
  );
  expect(await after(client.close())).toContain(
    '/lock was deleted, because its owner’s session ended.',
  );
});

test.each([
  [3, '/lock was deleted, because its owner’s session expired.'],
  [2, 'took over'],
])(
  'after the tab of server %i and its ephemeral znode have gone, the headline says "%s"',
  async (sid, text) => {
    const { room, after } = await openClient(sid);
    expect(await after(room.close(sid), 15_000)).toContain(text);
    expect(room.peer(1)?.db.tree.getNode('/lock')).toBeFalsy();
  },
);

test('an expiry does not replace the fault that caused it', async () => {
  const { room, after } = await openClient(3);
  expect(await after(await room.fault(1, 'crash 3'), 15_000)).toContain('Server 3');
  expect(room.peer(1)?.db.tree.getNode('/lock')).toBeFalsy();
});
