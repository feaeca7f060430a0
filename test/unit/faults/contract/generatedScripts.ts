/** Seeded scripts that mix network and disk faults with closing and reopening tabs. A model of the links gives the outcomes. */

import * as fc from 'fast-check';
import type { FaultScript, Role } from './scripts.ts';

const SEED = Number(process.env['TEST_SEED'] ?? 1);
const SCRIPT_COUNT = process.env['TEST_FULL'] === '1' ? 25 : 4;

const faults = fc.array(
  fc.record({
    verb: fc.constantFrom('partition', 'hold', 'disks', 'hold', 'release', 'heal'),
    role: fc.constantFrom<Role>('A', 'B'),
  }),
  { minLength: 1, maxLength: 2 },
);
const round = fc.record({
  before: faults,
  tabs: fc.subarray<Role>(['A', 'B'], { minLength: 1 }),
  meanwhile: faults,
});

export async function generateScripts(): Promise<readonly FaultScript[]> {
  const plans = await fc.sample(fc.tuple(round, round), { seed: SEED, numRuns: SCRIPT_COUNT });
  return plans.map((rounds, index) => {
    /** The followers whose link to the leader is held. Every network fault also separates the two followers. */
    const held = new Set<Role>();
    let partitioned: Role | null = null;
    let areDisksSlow = false;
    const linesOf = ({ verb, role }: { verb: string; role: Role }): string[] => {
      const other = role === 'A' ? 'B' : 'A';
      if (verb === 'disks') {
        areDisksSlow = true;
        return ['disk A slow', 'disk B slow'];
      }
      if (verb === 'partition') {
        partitioned = role;
        return [`partition ${role} | L ${other}`];
      }
      if (verb === 'heal') {
        held.clear();
        partitioned = null;
        areDisksSlow = false;
        return ['heal', 'disk A normal', 'disk B normal'];
      }
      if (verb === 'release') {
        held.delete(role);
        if (partitioned === role) partitioned = null;
        return [
          `release L ${role}`,
          ...(held.size === 0 && partitioned === null ? ['release A B'] : []),
        ];
      }
      held.add(role);
      return [`hold L ${role}`, 'hold A B'];
    };
    const steps = rounds.flatMap(({ before, tabs, meanwhile }) => [
      ...before.flatMap(linesOf),
      { tabs: 'close', of: tabs } as const,
      ...meanwhile.flatMap(linesOf),
      { tabs: 'reopen', of: tabs } as const,
    ]);
    const linked = (['A', 'B'] as const).filter((role) => !held.has(role) && partitioned !== role);
    const writable: readonly Role[] = linked.length === 0 ? [] : ['L', ...linked];
    const slow = areDisksSlow ? linked.map((slowWrite) => ({ slowWrite, atLeastMs: 45 })) : [];
    return {
      title: `faults outlive closing and reopening (seed ${SEED}, script ${index + 1})`,
      steps: [...steps, { writable }, ...slow, 'heal', { writable: ['L', 'A', 'B'] }],
      inTabs: index === 0,
    };
  });
}
