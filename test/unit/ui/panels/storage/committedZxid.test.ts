import { expect, test } from 'vitest';
import { MAX_ZXID } from '../../../../../src/inspect/runs/truncateDataDirectory.ts';
import type { Member } from '../../../../../src/room/membership/admin.ts';
import { committedZxid } from '../../../../../src/ui/panels/storage/committedZxid.ts';
import { sid, zxid } from '../../../../../src/core/wire/ids.ts';

const member = (serving: boolean, applied: bigint | null, logged: bigint | null): Member => ({
  sid: sid(1),
  kind: 'participant',
  isSelf: false,
  disk: 'here',
  presence: 'here',
  state: null,
  serving,
  zxid: applied === null ? null : zxid(applied),
  loggedZxid: logged === null ? null : zxid(logged),
  epoch: null,
  clientCount: 0,
  link: null,
});

test('the committed zxid is the newest that a serving server has applied, not the newest on a disk', () => {
  expect(committedZxid([member(true, 5n, 9n), member(true, 6n, 9n), member(false, 8n, 9n)])).toBe(
    6n,
  );
});

test('the committed zxid is the newest of any server while none is serving, and unlimited if none reports one', () => {
  expect(committedZxid([member(false, 5n, 7n), member(false, null, 6n)])).toBe(7n);
  expect(committedZxid([member(false, null, null)])).toBe(MAX_ZXID);
});
