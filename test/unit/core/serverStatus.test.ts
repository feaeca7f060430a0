import { expect, it } from 'vitest';
import { compareStatus, NOT_STARTED, pickStatus } from '../../../src/core/ports/serverStatus.ts';
import { epoch, zxid } from '../../../src/core/wire/ids.ts';

const before = { ...NOT_STARTED, link: { via: 'webrtc' } as object | null, voters: [1n, 2n] };

it.each([
  ['same', { link: { via: 'webrtc' }, voters: [1n, 2n], readOnly: undefined }],
  ['paced', { zxid: zxid(1n), loggedZxid: zxid(2n) }],
  ['urgent', { zxid: zxid(1n), epoch: epoch(1) }],
  ['urgent', { hasDiverged: true }],
  ['urgent', { link: null }],
  ['urgent', { link: { via: 'webrtc', zxid: 1n } }],
  ['urgent', { voters: [1n] }],
])('a status is compared by value, with the fields around it: %s (%#)', (expected, change) => {
  const after = { ...before, ...change };
  expect([compareStatus(before, after), compareStatus(after, before)]).toEqual([
    expected,
    expected,
  ]);
});

it('a status is copied without the fields around it', () => {
  expect(pickStatus({ ...before, readOnly: true })).toEqual({ ...NOT_STARTED, readOnly: true });
});
