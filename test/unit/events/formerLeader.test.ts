import { expect, it } from 'vitest';
import { epoch, sid } from '../../../src/core/wire/ids.ts';
import type { SeatView } from '../../../src/core/ports/probe.ts';
import { EnsemblePicture } from '../../../src/events/model/servers/ensemblePicture.ts';
import { Membership } from '../../../src/events/recording/membership.ts';
import { playRun } from './labRun.ts';

it('a leader that is lost before it begins an epoch is not credited with its predecessor’s', () => {
  const first = playRun(['@2000 crash 3']);
  const won = first.explained.findLast(
    ({ record: { event } }) => event.type === 'state' && event.state === 'LEADING',
  );
  const run = playRun(['@2000 crash 3', `@${Math.ceil(won?.atMs ?? 0)} crash 2`]);
  expect(Object.fromEntries(run.pictureAt(5_000).lastRoles)).toEqual({
    2: { state: 'LEADING', epoch: null },
    3: { state: 'LEADING', epoch: 1n },
  });
});

it('a server that only reports have shown keeps its latest role when the tab loses it', () => {
  const picture = new EnsemblePicture(1, false, new Membership([1, 2, 3]));
  const report = (seat: Partial<SeatView>) =>
    picture.read({
      sid: sid(1),
      timeMs: 0,
      wallTimeMs: 0,
      sequence: 1,
      event: { topic: 'room', type: 'seat', peer: sid(2), seat: seat as SeatView },
    });
  for (const led of [9, 11]) {
    report({ presence: 'here', state: 'LEADING', serving: true, epoch: epoch(led) });
    report({ presence: 'cutOff', state: null });
    expect(picture.lastRoles.get(2)).toEqual({ state: 'LEADING', epoch: BigInt(led) });
  }
});
