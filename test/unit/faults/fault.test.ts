import { describe, expect, it } from 'vitest';
import { FAULT_VERBS, FaultError, formatFault, readFault } from '../../../src/faults/fault.ts';

const SERVERS = [1, 2, 3];

const problemOf = (line: string, servers = SERVERS): string => {
  try {
    readFault(line, servers);
  } catch (error) {
    if (error instanceof FaultError) return error.message;
    throw error;
  }
  throw new Error('it was taken');
};

describe('The description of a fault', () => {
  it.each([
    ['freeze 1 3', { verb: 'freeze', servers: [1, 3] }],
    ['disk 3 full', { verb: 'disk', server: 3, state: 'full' }],
    ['clock 3 +5000', { verb: 'clock', server: 3, jumpMs: 5000 }],
    ['clock 3 -20', { verb: 'clock', server: 3, jumpMs: -20 }],
    ['hold 1 2', { verb: 'hold', way: { from: 1, to: 2, both: true } }],
    ['hold 2 > 1', { verb: 'hold', way: { from: 2, to: 1, both: false } }],
    ['break 1 2', { verb: 'break', between: [1, 2] }],
    ['slow 1 > 2 50', { verb: 'slow', way: { from: 1, to: 2, both: false }, latencyMs: 50 }],
    ['partition 1 2 | 3', { verb: 'partition', groups: [[1, 2], [3]] }],
    ['heal', { verb: 'heal' }],
    ['expire 0x1000', { verb: 'expire', client: '0x1000' }],
    ['hold 0x1000', { verb: 'holdClient', client: '0x1000' }],
    [
      'slow 72057796883709952 50',
      { verb: 'slowClient', client: '72057796883709952', latencyMs: 50 },
    ],
    ['release -72057391192145920', { verb: 'releaseClient', client: '-72057391192145920' }],
    ['cut "Alice B"', { verb: 'cut', client: 'Alice B' }],
  ])('is understood: %s', (line, fault) => {
    expect(readFault(line, SERVERS)).toEqual(fault);
    expect(formatFault(readFault(line, SERVERS))).toBe(line);
  });

  it.each([
    ['explode 3', `there is no fault "explode". The faults are: ${FAULT_VERBS.join(', ')}.`],
    ['toString 3', 'there is no fault "toString"'],
    ['freeze 4', 'there is no server 4: this ensemble has 1 to 3.'],
    ['freeze', '"freeze" is not understood. Write it as: freeze 3'],
    ['freeze two', 'Write it as: freeze 3'],
    ['disk 3 broken', 'Write it as: disk 3 slow (or full, normal)'],
    ['clock 3 5000', 'Write it as: clock 3 +5000'],
    ['hold 1 1', 'Write it as: hold 1 2'],
    ['hold 1', 'Write it as: hold 1 2'],
    ['slow 1 2', 'Write it as: slow 1 2 50'],
    ['slow 0x1000', 'or slow 0x... 50'],
    ['slow 0x1000 60001', 'or slow 0x... 50'],
    ['hold Alice', 'for a session (not in the lab)'],
    ['slow 1 2 -5', 'Write it as: slow 1 2 50'],
    ['partition 1 2', 'Write it as: partition 1 2 | 3'],
    ['heal 1', 'Write it as: heal'],
    ['cut', 'Write it as: cut CLIENT'],
  ])('is refused with the valid choices: %s', (line, problem) => {
    expect(problemOf(line)).toContain(problem);
  });

  it('names existing servers when some numbers are missing', () => {
    expect(problemOf('freeze 3', [1, 2, 5])).toContain('this ensemble has 1, 2, 5.');
  });
});
