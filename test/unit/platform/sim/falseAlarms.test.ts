/** A chaos run must not blame the servers for what its own faults and final checks do. */

import { afterEach, assert, describe, expect, test, vi } from 'vitest';
import { parseQuorumVerifier } from '../../../../src/core/config/configText.ts';
import { INSTALLING_FILE } from '../../../../src/core/storage/dataDirectory.ts';
import { sid, zxid } from '../../../../src/core/wire/ids.ts';
import { SimEnsemble, type SimEnsembleOptions } from '../../../../src/platform/sim/ensemble.ts';
import { serverLine } from '../../../../src/platform/sim/members.ts';
import { ClientChecker } from '../../../sim/clientChecker.ts';
import { checkDisk } from '../../../sim/diskCheck.ts';
import { FaultInjector } from '../../../sim/faultInjector.ts';
import { isolateCandidate } from '../../../sim/faults/loneCandidate.ts';
import { drawPlan, type RunPlan } from '../../../sim/runPlan.ts';
import { runPlan } from '../../../sim/runSeed.ts';
import { ScriptedEnsemble } from '../../../sim/scriptedEnsemble.ts';
import { SessionTimes } from '../../../sim/sessionTimes.ts';
import { TreeModel } from '../../../sim/treeModel.ts';
import { TreeWalk } from '../../../sim/treeWalk.ts';

afterEach(() => void vi.restoreAllMocks());

/** Three servers, and a client of server 1 that has created `/a`. */
async function serving(options: Partial<SimEnsembleOptions> = {}) {
  const ensemble = new ScriptedEnsemble({ seed: 1, participantCount: 3, ...options });
  const { simulation } = ensemble;
  const tree = new TreeModel(new SessionTimes(() => simulation.time.nowMs));
  ensemble.invariants.onCommitted((_zxid, transaction) => tree.apply(transaction));
  const injector = new FaultInjector({
    ensemble,
    allowsDiskLoss: true,
    flushMs: [1, 2],
    note: () => {},
    pauseClients: () => {},
  });
  ensemble.startAll();
  await ensemble.untilServing(1, 2, 3);
  const client = await ensemble.connect(1);
  await simulation.settle(client.create('/a', new Uint8Array(0)));
  await simulation.sleep(50);
  return { ensemble, simulation, tree, injector, client };
}

const quietPlan = (changes: Partial<RunPlan>): RunPlan => ({
  ...drawPlan(1, { servers: [3, 3], extras: false, wide: false }),
  participantCount: 3,
  observerCount: 0,
  memberLines: [],
  clientCount: 1,
  config: {},
  faults: [],
  faultPhaseMs: 1_000,
  ...changes,
});

describe('when the fault phase ends', () => {
  test('a server whose failed append is not yet reported is restarted', async () => {
    const { ensemble, simulation, injector } = await serving();
    const { disk, world } = ensemble.machine(2);
    disk.failNext('failed', () => true);
    world?.disk.append('unflushed', Uint8Array.of(1));
    await simulation.sleep(10);
    expect([disk.failed, ensemble.serving(2)]).toEqual([true, true]);
    injector.finish();
    expect(disk.failed).toBe(false);
  });

  test('a delayed power loss no longer strikes', async () => {
    const { ensemble, simulation, injector } = await serving();
    injector.inject({ kind: 'muteLeader', atMs: 0, powerLossMs: 50 });
    injector.finish();
    await simulation.sleep(100);
    expect(ensemble.running).toHaveLength(3);
  });

  test('early, at the event limit, the remaining faults are dropped', () => {
    const inject = vi.spyOn(FaultInjector.prototype, 'inject');
    const faults = [{ kind: 'stall', atMs: 1, target: 1, durationMs: 1 }] as const;
    expect(runPlan(quietPlan({ faults, maxEventCount: 0 })).virtualMs).toBeGreaterThan(1);
    expect(inject).not.toHaveBeenCalled();
  });
});

describe('a fault', () => {
  test('wipes no voter that the others need for a quorum', async () => {
    const { ensemble, injector } = await serving({ memberLines: ['group.1=1:2:3', 'weight.3=2'] });
    for (const target of [3, 1]) injector.inject({ kind: 'wipe', atMs: 0, target });
    expect(ensemble.running).toEqual([sid(2), sid(3)]);
  });

  test('that flips a bit expects no data that an incoming snapshot was replacing', async () => {
    const loadOneTransaction = async (isInstalling: boolean): Promise<void> => {
      const { ensemble, injector } = await serving();
      const machine = ensemble.machine(2);
      if (isInstalling) machine.disk.put(INSTALLING_FILE, new TextEncoder().encode('100000001'));
      injector.inject({ kind: 'bitFlip', atMs: 0, target: 2, pick: 1 });
      machine.boot().probe.emit({
        topic: 'storage',
        type: 'loaded',
        snapshot: null,
        zxid: zxid(0x1_0000_0001n),
        nodeCount: 1,
        replayedCount: 1,
        tookMs: 1,
      });
    };
    await expect(loadOneTransaction(false)).rejects.toThrow(/it had 0x100000002/);
    await loadOneTransaction(true);
  });

  test('sends no stale votes from a server that has been removed meanwhile', async () => {
    const { ensemble } = await serving();
    const met = vi.fn();
    isolateCandidate(ensemble, { variant: 'lessHistory', pick: 1 }, () => true, met);
    await ensemble.until(
      () => ensemble.running.length === 2,
      'the candidate and its supporter start',
    );
    const [supporter] = ensemble.running;
    assert(supporter !== undefined);
    await ensemble.until(() => ensemble.serving(supporter), 'the supporter has another leader');

    const lines = ensemble.sids
      .filter((one) => one !== supporter)
      .map((one) => serverLine(one, 'participant'));
    vi.spyOn(ensemble, 'verifier', 'get').mockReturnValue(parseQuorumVerifier(lines.join('\n')));
    // The next commit, which triggers the votes, ends the client's session.
    await ensemble.until(() => met.mock.calls.length > 0, 'the candidate rejoins');
    expect(ensemble.machine(supporter).world).toBeNull();
  });
});

describe('the final check', () => {
  test('does not wait for the tree of a new leader that serves no clients', () => {
    const startAll = vi.spyOn(SimEnsemble.prototype, 'startAll');
    const walk = vi.spyOn(TreeWalk.prototype, 'start').mockImplementationOnce(function (
      this: TreeWalk,
    ) {
      const [ensemble] = startAll.mock.contexts;
      assert(ensemble instanceof SimEnsemble);
      ensemble.crash(ensemble.leader() ?? 0);
      this.start();
    });
    expect(runPlan(quietPlan({ config: { leaderServes: false } })).failure).toBeNull();
    expect(walk).toHaveBeenCalled();
  });

  test('accepts a znode that disappears before its children are listed', async () => {
    const { ensemble, simulation, tree, client } = await serving();
    const checker = new ClientChecker(tree);
    const checkNode = vi
      .spyOn(checker, 'checkNode')
      .mockImplementationOnce(() => simulation.network.block('walker-1', ensemble.machine(1).name));
    const walk = new TreeWalk(ensemble, tree, checker, sid(1));
    walk.start();
    await ensemble.until(() => checkNode.mock.calls.length > 0, 'the data of /a is read');
    await simulation.settle(client.delete('/a'));
    ensemble.heal();
    await ensemble.until(() => walk.done, 'the tree is read');
    expect(checkNode).toHaveBeenLastCalledWith('/a', tree.lastZxid, null);
  });

  test('loads no directory whose only snapshot is incomplete', async () => {
    const { ensemble, simulation, tree } = await serving();
    const { disk } = ensemble.machine(3);
    const check = (): boolean => checkDisk(sid(3), disk, tree, simulation.random, null);
    expect(check()).toBe(true);
    for (const [name, bytes] of disk.durableFiles()) {
      if (name.startsWith('snapshot.')) disk.put(name, bytes.subarray(0, 20));
    }
    expect(check()).toBe(false);
  });
});
