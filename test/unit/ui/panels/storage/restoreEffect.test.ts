/** The page explains correctly what each kind of restore does to the ensemble. */

import { expect, test } from 'vitest';
import { zxid } from '../../../../../src/core/wire/ids.ts';
import type { Member, TabServerStatus } from '../../../../../src/room/membership/admin.ts';
import {
  predictRestoreEffect,
  type RestoreEffect,
} from '../../../../../src/ui/panels/storage/restoreEffect.ts';
import { epoch, makeZxid, sid, type Zxid } from '../../../../../src/core/wire/ids.ts';

const at = (inEpoch: number, counter: number): Zxid => makeZxid(epoch(inEpoch), BigInt(counter));

function member(id: number, own: Partial<Member> = {}): Member {
  return {
    sid: sid(id),
    kind: 'participant',
    isSelf: id === 1,
    disk: 'here',
    presence: 'here',
    state: 'FOLLOWING',
    serving: true,
    zxid: at(2, 9),
    loggedZxid: null,
    epoch: null,
    clientCount: 0,
    link: null,
    ...own,
  };
}

const status = (serverCount: number): TabServerStatus => ({
  sid: sid(1),
  state: 'FOLLOWING',
  leader: sid(2),
  epoch: epoch(2),
  zxid: at(2, 9),
  serving: true,
  servers: Array.from({ length: serverCount }, (_, index) => sid(index + 1)),
  votersVersion: zxid(0n),
  stopped: null,
});

const restored = (inEpoch: number, counter: number) => ({
  zxid: at(inEpoch, counter),
  currentEpoch: epoch(inEpoch),
});

const text = ({ summary, details }: RestoreEffect): string => [summary, ...details].join(' ');

test('restoring the only server loses everything written since', () => {
  const effect = predictRestoreEffect(restored(1, 4), status(1), [member(1)]);
  expect(effect.kind).toBe('permanent');
  expect(text(effect)).toContain('from 0x200000009 to 0x100000004: every write since is lost');
});

test('the leader undoes the restore of an older history, and only all servers together can go back', () => {
  const effect = predictRestoreEffect(restored(1, 4), status(3), [member(1), member(2), member(3)]);
  expect(effect.kind).toBe('overwritten');
  expect(text(effect)).toContain('To roll back the whole ensemble');
});

test('the leader undoes the restore of the same history, since there is nothing to replicate', () => {
  expect(predictRestoreEffect(restored(2, 9), status(3), [member(1), member(2)]).kind).toBe(
    'overwritten',
  );
});

test('the other servers follow a restored history that is newer, by epoch and then by zxid', () => {
  const members = [member(1), member(2), member(3)];
  const newer = predictRestoreEffect(restored(3, 1), status(3), members);
  expect(newer.kind).toBe('replicated');
  expect(text(newer)).toContain('the others will adopt its data');
  const higherZxidOfOlderEpoch = { zxid: at(2, 50), currentEpoch: epoch(1) };
  expect(predictRestoreEffect(higherZxidOfOlderEpoch, status(3), members).kind).toBe('overwritten');
});

test('the page cannot predict the effect of a restore when no other server is present', () => {
  const gone = member(2, { presence: 'absent', state: null, serving: false, zxid: null });
  expect(predictRestoreEffect(restored(1, 4), status(3), [member(1), gone]).kind).toBe('unknown');
});

test('a restore without a leader promises nothing, and warns if no other server has the latest writes', () => {
  const looking = { ...status(3), state: 'LOOKING', leader: null, serving: false } as const;
  const beside = (zxid: Zxid) =>
    predictRestoreEffect(restored(1, 4), looking, [
      member(1, { state: 'LOOKING', serving: false }),
      member(2, { state: 'LOOKING', serving: false, zxid }),
    ]);
  expect(beside(at(1, 4))).toMatchObject({ kind: 'unknown', isLossy: true });
  expect(beside(at(2, 9))).toMatchObject({ kind: 'unknown', isLossy: false });
});

test('a restore in an ensemble warns that absent servers lose their later writes', () => {
  for (const members of [[member(1)], [member(1), member(2)]]) {
    for (const backup of [restored(1, 4), restored(3, 1)]) {
      const effect = predictRestoreEffect(backup, status(3), members);
      expect(text(effect)).toContain('absent now will lose their later writes too');
    }
  }
});

test('an observer always takes its leader’s history', () => {
  const observer = member(1, { kind: 'observer' });
  expect(predictRestoreEffect(restored(9, 1), status(3), [observer, member(2)]).kind).toBe(
    'overwritten',
  );
});
