import { describe, expect, it } from 'vitest';
import { execute, parseRunLine } from '../../../../src/extras/lab/commands.ts';
import { formatRun } from '../../../../src/inspect/runs/formatRun.ts';
import { LabWorld } from '../../../../src/extras/lab/labWorld.ts';
import { findViolations } from '../../../../src/extras/lab/rules/findViolations.ts';
import { parseRun, parseSetup } from '../../../../src/extras/lab/runText.ts';
import { SceneObserver } from '../../../../src/extras/lab/scenes/sceneObserver.ts';
import { describeCluster } from '../../../../src/events/narration/headline/describeCluster.ts';
import { momentAt, playRun } from '../../events/labRun.ts';

const SETUP = 'ensemble 3 seed=7 readonly=on';

function startLab() {
  const observer = new SceneObserver();
  const lab = new LabWorld(parseSetup(SETUP), observer);
  /** Leaves time for a grace period after each command. */
  const run = (...lines: readonly string[]): void => {
    for (const line of lines) {
      execute(parseRunLine(line, 3).command, lab);
      lab.time.runFor(3_500);
    }
  };
  run('start 1 2 3', 'client Alice 3', 'create Alice /x 1');
  return { observer, run };
}

describe('a lab run in read-only mode', () => {
  it('keeps the setting in its text, and other runs do not get it', () => {
    for (const setup of [SETUP, 'ensemble 3 seed=7']) {
      const text = `tabkeeper run 1\n${setup}\n`;
      expect(formatRun(parseRun(text))).toBe(text);
    }
    expect(() => parseSetup('ensemble 3 readonly=yes')).toThrow('readonly must be on or off');
  });

  it('lets a client read without a quorum, and later resume its session', () => {
    const { observer, run } = startLab();
    const { sessionId } = observer.getClient('Alice');
    run('crash 1', 'crash 2', 'read Alice /x');
    expect(observer.getClient('Alice')).toMatchObject({ server: 3, outcome: { text: '1' } });
    run('start 1', 'set Alice /x 2');
    expect(observer.getClient('Alice')).toMatchObject({ sessionId, outcome: { kind: 'done' } });
  });

  it('moves clients to a quorum, unless the user chose the read-only server', () => {
    const { observer, run } = startLab();
    run('crash 1', 'crash 2', 'client Bob 3', 'partition 1 2 | 3', 'start 1 2');
    expect([1, 2]).toContain(observer.getClient('Alice').server);
    expect(observer.getClient('Bob')).toMatchObject({ server: 3, sessionId: null });
  });

  it('does not count a stale read as a broken guarantee', () => {
    const lines = [
      '@0 start 1 2 3',
      '@400 client Alice 3',
      '@450 create Alice /x 1',
      '@500 partition 1 | 2 3',
      '@600 set Alice /x 2',
      '@20000 client Alice 1',
      '@20000 client Bob 1',
      '@21000 read Bob /x',
    ];
    expect(findViolations(parseRun(['tabkeeper run 1', SETUP, ...lines].join('\n')))).toEqual([]);
  });

  it.for([
    [['@500 crash 2', '@500 crash 3'], 'No quorum.'],
    [['@500 partition 1 | 2 3'], 'Server 3 is the leader.'],
  ] as const)('names the read-only server in the headline after %j', ([faults, title]) => {
    const timeline = playRun(faults, { settings: 'readonly=on' });
    expect(describeCluster(momentAt(timeline, 5_000), false)).toMatchObject({
      title,
      detail: expect.stringMatching(/ Server 1 answers only reads\.$/),
    });
  });
});
