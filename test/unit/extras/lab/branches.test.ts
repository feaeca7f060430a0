import { describe, expect, it } from 'vitest';
import {
  type Branches,
  findBranch,
  createBranches,
  firstCommandAfterFork,
  extendBranch,
  forkBranch,
  switchBranch,
} from '../../../../src/extras/lab/branches.ts';
import type { Run } from '../../../../src/inspect/runs/run.ts';
import { RUN } from './writingRun.ts';

/** The run with a new command after its first `commandCount` commands, and the view on screen at that time. */
function otherwise(commandCount: number, command: string) {
  const position = { eventCount: 900, commandCount, timeMs: 1_200 };
  const run: Run = {
    ...RUN,
    commands: [...RUN.commands.slice(0, commandCount), { ...position, command }],
  };
  return { run, view: { position, seenMs: 3_000 } };
}

function part(branches: Branches, commandCount: number, command: string): Branches {
  const { run, view } = otherwise(commandCount, command);
  return forkBranch(branches, run, view);
}

describe('The branches of a run', () => {
  it('keep their content when the user changes something in their past', () => {
    const before = extendBranch(createBranches(RUN), otherwise(3, 'crash 3').run);
    const after = part(before, 2, 'freeze 1');
    expect(after.current).toBe(2);
    expect(findBranch(after, 1)?.run).toBe(before.all[0]?.run);
    expect(after.all.map(firstCommandAfterFork)).toEqual([null, 'freeze 1']);
    expect(findBranch(after, 2)?.fork).toMatchObject({ from: 1, position: { commandCount: 2 } });
  });

  it('open again where the user left them', () => {
    const { view } = otherwise(2, '');
    const both = part(createBranches(RUN), 2, 'freeze 1');
    expect(findBranch(both, 1)?.lastView).toEqual(view);
    const later = { ...view, seenMs: 5_000 };
    const back = switchBranch(both, 1, later);
    expect(back.current).toBe(1);
    expect(findBranch(back, 2)?.lastView).toEqual(later);
    expect(switchBranch(back, 99, later)).toBe(back);
  });

  it('all stay, however many there are', () => {
    let branches = createBranches(RUN);
    for (let index = 0; index < 30; index++) branches = part(branches, 2, `slow 1 2 ${index}`);
    expect(branches.all.length).toBe(31);
    expect(findBranch(branches, 1)?.run).toBe(RUN);
  });
});
