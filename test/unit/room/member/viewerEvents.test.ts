/** The events that a viewer's tab passes to its page. */

import { expect, it } from 'vitest';
import { ZooKeeper } from '../../../../src/client/zooKeeper.ts';
import { toObserverLink } from '../../../../src/room/membership/invites/invitations.ts';
import { scene } from '../scene.ts';

it('a viewer’s page gets no value from any server, since an ACL may hide it', async () => {
  const { room, a, b, serve } = scene(1, 'control');
  const host = room.open(a, { sid: null });
  await serve(host);
  const viewer = room.open(b, toObserverLink(room.link));
  await serve(viewer);
  const seen = [host, viewer].map(({ seated: { eventSharing } }) => {
    const texts: string[] = [];
    eventSharing.listen(({ records }) => texts.push(JSON.stringify(records, toText)));
    eventSharing.watch(['packet', 'txn'], 1_000);
    return texts;
  });
  await room.run(1_000);
  void new ZooKeeper(host.seated.clientWorld, { addresses: ['tab-1'] }).create('/path', 'SECRET');
  await room.run(1_000);
  const [ofHost, ofViewer] = seen.map((texts) => texts.join());
  expect(ofHost).toContain('SECRET');
  expect(ofViewer).toContain('/path');
  expect(ofViewer).not.toContain('SECRET');
});

function toText(_key: string, value: unknown): unknown {
  if (value instanceof Uint8Array) return new TextDecoder().decode(value);
  return typeof value === 'bigint' ? String(value) : value;
}
