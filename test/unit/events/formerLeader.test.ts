import { expect, it } from 'vitest';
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
