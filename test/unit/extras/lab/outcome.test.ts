import { expect, it } from 'vitest';
import { type RunOutcome, simulateRunOutcome } from '../../../../src/extras/lab/outcome.ts';
import { writing } from './writingRun.ts';

function outcome(...commands: readonly string[]): RunOutcome | null {
  const { run } = writing(50, ...commands);
  return [...simulateRunOutcome(run)].find((part) => part !== null) ?? null;
}

it('the outcome names the last leader, the result of the newest write and the time without service', () => {
  expect(outcome()).toEqual({ leader: 3, outageMs: 0, node: { path: '/hello', text: '42' } });
  expect(outcome('set alice /hello "4 3"')?.node).toEqual({ path: '/hello', text: '4 3' });
  expect(outcome('delete alice /hello')?.node).toEqual({ path: '/hello', text: null });
  const crashed = outcome('crash 3');
  expect(crashed).toMatchObject({ leader: 2, node: { path: '/hello', text: '42' } });
  expect(crashed?.outageMs).toBeGreaterThan(1);
  expect(crashed?.outageMs).toBeLessThan(1_000);
});

it('the outcome has no data to show if nobody leads', () => {
  expect(outcome('powerOff 1 2')).toEqual({ leader: null, outageMs: 5_000, node: null });
});

it('the outcome of a sequential create shows the znode that was created', () => {
  const create = 'create alice /hello/job- 7 sequential';
  expect(outcome(create)?.node).toEqual({ path: '/hello/job-0000000000', text: '7' });
  expect(outcome(create, create)?.node?.path).toBe('/hello/job-0000000001');
  expect(outcome(create, 'create alice /hello/job- 8')?.node).toEqual({
    path: '/hello/job-',
    text: '8',
  });
});

it('the outcome has no data to show if a sequential create got no reply', () => {
  expect(outcome('create alice /job- 7 sequential', 'crash 1')?.node).toBeNull();
});
