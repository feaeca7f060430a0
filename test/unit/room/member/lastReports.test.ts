import { expect, test } from 'vitest';
import { epoch, makeZxid, sid } from '../../../../src/core/wire/ids.ts';
import { LastReports } from '../../../../src/room/member/lastReports.ts';
import type { Member } from '../../../../src/room/membership/admin.ts';

const SENT = makeZxid(epoch(1), 5n);

const voter = (id: number, fields: Partial<Member>): Member => ({
  sid: sid(id),
  kind: 'participant',
  isSelf: false,
  disk: 'elsewhere',
  presence: 'here',
  state: 'FOLLOWING',
  serving: true,
  zxid: null,
  loggedZxid: null,
  epoch: epoch(1),
  clientCount: 0,
  link: { state: 'up', via: 'webrtc' },
  ...fields,
});

test.each([
  ['the current leader bounds', 1, SENT],
  ['a leader of an earlier epoch does not bound', 2, null],
])('%s the log of an absent voter', (_, newestEpoch, lacksAfter) => {
  const leader = voter(1, { state: 'LEADING', lastSent: [{ voter: 3, zxid: SENT }] });
  const absent = voter(3, {
    presence: 'closed',
    state: null,
    serving: false,
    epoch: null,
    link: null,
  });
  const reports = new LastReports();
  reports.update([leader, voter(2, { epoch: epoch(newestEpoch) }), absent], true);
  expect(reports.complete(absent).logEnd?.lacksAfter).toBe(lacksAfter);
});
