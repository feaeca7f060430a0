/** Laws of the fault state. The scripts in `contract/` check what each fault does to real servers. */

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { FAULT_VERBS, readFault } from '../../../src/faults/fault.ts';
import {
  applyFault,
  getLinkDelayMs,
  type FaultState,
  initialFaultState,
  getProcessState,
  checkProcessFault,
} from '../../../src/faults/faultState.ts';
import { FAULT_SCRIPTS } from './contract/scripts.ts';

const SERVERS = [1, 2, 3];

const after = (state: FaultState, lines: readonly string[]): FaultState =>
  lines.reduce((next, line) => applyFault(next, readFault(line, SERVERS)), state);

const SCRIPT_LINES = FAULT_SCRIPTS.flatMap(({ steps }) => steps)
  .filter((step) => typeof step === 'string')
  .map((line) => line.replace(/\b[LAB]\b/g, (role) => String('LAB'.indexOf(role) + 1)))
  .map((line) => line.replace('client', '0x7'));

const RUNNING = after(initialFaultState(SERVERS), ['start 1 2 3']);

const anyState = fc
  .array(fc.constantFrom(...SCRIPT_LINES), { maxLength: 20 })
  .map((lines) => after(RUNNING, lines));

test('the contract scripts use every fault', () => {
  const verbs = SCRIPT_LINES.map((line) => line.split(' ')[0]);
  expect(new Set(verbs)).toEqual(new Set(FAULT_VERBS));
});

test('repeating a fault changes nothing, except for a clock jump', async () => {
  const lines = fc.constantFrom(...SCRIPT_LINES.filter((line) => !line.startsWith('clock')));
  await fc.assert(
    fc.property(anyState, lines, (state, line) => {
      expect(after(state, [line, line])).toEqual(after(state, [line]));
    }),
  );
});

test('heal repairs the network and keeps the faults of the machines', async () => {
  await fc.assert(
    fc.property(anyState, (state) => {
      const ofMachines = state.active.filter(({ kind }) =>
        ['process', 'disk', 'clock'].includes(kind),
      );
      expect(after(state, ['heal']).active).toEqual(ofMachines);
    }),
  );
});

test('all servers that a partition does not name are in the same group', () => {
  const state = applyFault(initialFaultState([1, 2, 3, 4]), readFault('partition 1 | 2', null));
  expect([1, 2, 4].map((from) => getLinkDelayMs(state, from, 3))).toEqual([
    Infinity,
    Infinity,
    null,
  ]);
});

test('a command applies to the servers for which it makes sense, and names one for which it does not', () => {
  const state = after(RUNNING, ['crash 2', 'freeze 3']);
  expect(checkProcessFault(state, { verb: 'start', servers: [2, 3] })).toBe(
    'server 3 is already running.',
  );
  const started = after(state, ['start 2 3']);
  expect(SERVERS.map((server) => getProcessState(started, server))).toEqual([
    'running',
    'running',
    'frozen',
  ]);
});
