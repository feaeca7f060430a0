/** Reconfigurations that are interrupted, and the bugs that ZooKeeper has had in them. */

import { expect, vi } from 'vitest';
import { parseQuorumVerifier } from '../../../../../src/core/config/configText.ts';
import { ErrorCode } from '../../../../../src/core/wire/errorCodes.ts';
import { decodeUtf8 } from '../../../../../src/core/wire/utf8.ts';
import { ScriptedEnsemble } from '../../../../sim/scriptedEnsemble.ts';
import {
  hasNextConfig,
  observerLines,
  operatorOn,
  reconfig,
  reconfigurable,
  untilVoters,
  voterLines,
  votersOf,
} from './reconfigScene.ts';
import { countOf, fill } from './scene.ts';
import { trap } from './trap.ts';

// Simulations are CPU-bound, so allow for a busy machine.
vi.setConfig({ testTimeout: 60_000 });

/** Long enough for any election that can succeed, and for a leader without a quorum to step down. */
const SETTLE_MS = 6_000;
/** Long enough for a proposal to reach every disk that works. */
const FLUSH_MS = 50;

/** Proposes {1, 2, 3} → {3, 4, 5} while the disks of `stalled` acknowledge nothing. */
async function proposeWithout(...stalled: readonly number[]) {
  const ensemble = await reconfigurable({ joiners: 2 });
  const operator = await operatorOn(ensemble, 3);
  await fill(ensemble, operator, '/kept-', 3);
  await ensemble.simulation.sleep(FLUSH_MS);
  for (const sid of stalled) ensemble.machine(sid).disk.stall();
  const reply = Promise.allSettled([operator.reconfig({ newMembers: voterLines(3, 4, 5) })]);
  await ensemble.simulation.sleep(FLUSH_MS);
  return { ensemble, reply };
}

trap(
  'a reconfiguration waits for a quorum of the new voters',
  ['a reconfiguration needs only the old quorum'],
  async () => {
    const { ensemble } = await proposeWithout(4, 5);
    expect(votersOf(ensemble, 3)).toEqual([1, 2, 3]);
    ensemble.machine(4).disk.release();
    await ensemble.simulation.sleep(FLUSH_MS);
    expect(votersOf(ensemble, 3)).toEqual([3, 4, 5]);
  },
);

trap(
  'a reconfiguration waits for a quorum of the old voters',
  [
    'a reconfiguration needs only the new quorum',
    'a follower activates a configuration when it is proposed',
  ],
  async () => {
    const { ensemble } = await proposeWithout(1, 2);
    for (const sid of ensemble.sids) expect(votersOf(ensemble, sid)).toEqual([1, 2, 3]);
    ensemble.machine(1).disk.release();
    await ensemble.simulation.sleep(FLUSH_MS);
    expect(votersOf(ensemble, 3)).toEqual([3, 4, 5]);
  },
);

trap(
  'a second reconfiguration is refused while the first is in flight',
  ['two reconfigurations run at once'],
  async () => {
    const ensemble = await reconfigurable({ joiners: 1 });
    const [first, second] = [await operatorOn(ensemble, 3), await operatorOn(ensemble, 3)];
    const replies = await ensemble.simulation.settle(
      Promise.allSettled([
        first.reconfig({ joiningServers: voterLines(4) }),
        second.reconfig({ leavingServers: '1' }),
      ]),
    );
    const refused = replies.flatMap((reply) => (reply.status === 'rejected' ? [reply.reason] : []));
    expect(refused).toMatchObject([{ code: ErrorCode.ReconfigInProgress }]);
  },
);

trap(
  'a configuration whose voters are not in sync is refused, and writes continue',
  ['a leader proposes a configuration that has no quorum'],
  async () => {
    const ensemble = await reconfigurable();
    await expect(reconfig(ensemble, 1, { newMembers: voterLines(3, 4, 5) })).rejects.toMatchObject({
      code: ErrorCode.NewConfigNoQuorum,
    });
    await fill(ensemble, await ensemble.connect(1), '/after-', 1);
  },
);

trap(
  'the old voters cannot continue alone after a reconfiguration that may have been committed',
  [
    'a follower logs a reconfiguration without noting it',
    'a restart forgets the next configuration',
  ],
  async () => {
    const { ensemble } = await proposeWithout(4, 5);
    for (const sid of ensemble.sids) ensemble.crash(sid);
    ensemble.start(1, 2);
    await ensemble.simulation.sleep(SETTLE_MS);
    expect(ensemble.leader()).toBeNull();
    for (const sid of [4, 5]) ensemble.machine(sid).disk.clearFaults();
    // The new leader finishes the reconfiguration, although that removes it (ZOOKEEPER-1324).
    ensemble.start(4, 5);
    await untilVoters(ensemble, [3, 4, 5]);
    expect(countOf(await ensemble.checkTreesEqual(), '/kept-')).toBe(3);
  },
);

trap(
  'a leader elected during a reconfiguration starts its epoch only once the new voters have accepted it',
  ['a new leader chooses its epoch without the new voters'],
  async () => {
    const { ensemble } = await proposeWithout(4, 5);
    for (const sid of ensemble.sids) ensemble.crash(sid);
    // The new voters vote, but cannot write the epoch.
    const stalling = ensemble.simulation.subscribe(['peer'], ({ sid, event }) => {
      const follows = event.type === 'state' && event.state === 'FOLLOWING';
      if (follows && sid > 3n) ensemble.machine(sid).disk.stall();
    });
    ensemble.startAll();
    await ensemble.until(() => ensemble.status(3)?.state === 'LEADING', 'server 3 is elected');
    await ensemble.simulation.sleep(SETTLE_MS);
    for (const sid of ensemble.sids) expect(ensemble.status(sid)?.epoch).toBe(1n);
    stalling.close();
    for (const sid of [4, 5]) ensemble.machine(sid).disk.release();
    await untilVoters(ensemble, [3, 4, 5]);
  },
);

trap(
  'two removed servers that find no leader do not flood each other with votes',
  ['a removed server answers every vote'],
  async () => {
    const ensemble = await reconfigurable({ voters: 5 });
    await reconfig(ensemble, 5, { leavingServers: '1' });
    await untilVoters(ensemble, [2, 3, 4, 5]);
    // Server 1 misses the second change, so its votes for server 2 pile up behind the partition.
    ensemble.partition([1], [2, 3, 4, 5]);
    await reconfig(ensemble, 5, { leavingServers: '2' });
    await ensemble.simulation.sleep(SETTLE_MS);
    for (const sid of [3, 4, 5]) ensemble.crash(sid);
    await ensemble.simulation.sleep(FLUSH_MS);
    ensemble.heal();
    let voteCount = 0;
    ensemble.simulation.subscribe(['election'], ({ event }) => {
      if (event.type === 'notificationSent') voteCount++;
    });
    await ensemble.simulation.sleep(SETTLE_MS);
    expect(voteCount).toBeLessThan(200);
    ensemble.start(3, 4, 5);
    await ensemble.untilServing();
  },
);

trap(
  'a leader that restarts during a reconfiguration finishes it and accepts the next one',
  ['a new leader does not complete the next configuration'],
  async () => {
    const { ensemble } = await proposeWithout(4, 5);
    for (const sid of ensemble.sids) {
      ensemble.crash(sid);
      ensemble.machine(sid).disk.clearFaults();
    }
    ensemble.startAll();
    await ensemble.untilServing();
    expect(votersOf(ensemble, 3)).toEqual([3, 4, 5]);
    expect(await reconfig(ensemble, 3, { leavingServers: '5' })).not.toContain('server.5');
  },
);

trap(
  'the new voters elect a leader by themselves after every server has restarted',
  ['a restart forgets the active configuration'],
  async () => {
    const { ensemble } = await proposeWithout();
    for (const sid of ensemble.sids) ensemble.crash(sid);
    ensemble.start(4, 5);
    await untilVoters(ensemble, [3, 4, 5]);
    expect(countOf(await ensemble.checkTreesEqual(), '/kept-')).toBe(3);
  },
);

trap(
  'a leader that removes itself hands over without an election, and its client gets the reply',
  ['a removed leader keeps leading'],
  async () => {
    const ensemble = await reconfigurable();
    let electionCount = 0;
    ensemble.simulation.subscribe(['election'], ({ event }) => {
      if (event.type === 'roundStarted') electionCount++;
    });
    expect(await reconfig(ensemble, 3, { leavingServers: '3' })).not.toContain('server.3');
    await untilVoters(ensemble, [1, 2]);
    expect(ensemble.status(3)?.state).toBe('FOLLOWING');
    expect(electionCount).toBe(0);
  },
);

trap(
  'a joining server takes the established configuration instead of its own list (ZOOKEEPER-1783)',
  ['the initial configuration keeps version 0'],
  async () => {
    const ensemble = await reconfigurable({ joiners: 1 });
    expect(votersOf(ensemble, 4)).toEqual([1, 2, 3]);
    expect(ensemble.loadedPeer(4)?.quorumVerifier().version).toBe(0x1_0000_0000n);
  },
);

trap(
  'a server that missed a reconfiguration learns it in the election and is needed for the quorum (ZOOKEEPER-2172)',
  ['a newer configuration in a vote is ignored'],
  async () => {
    const ensemble = await reconfigurable({ observers: 1 });
    ensemble.crash(4);
    await reconfig(ensemble, 1, { joiningServers: voterLines(4), leavingServers: '2' });
    ensemble.crash(2);
    ensemble.crash(3);
    ensemble.start(4);
    await untilVoters(ensemble, [1, 3, 4]);
    expect(ensemble.status(4)?.state).toBe('FOLLOWING');
  },
);

trap(
  'a server that syncs during a reconfiguration supplies the missing ACK, and activates nothing before the commit (ZOOKEEPER-2778)',
  ['a learner activates an uncommitted configuration at UPTODATE'],
  async () => {
    const { ensemble, reply } = await proposeWithout(4, 5);
    ensemble.crash(4, 'reset', 'lost');
    ensemble.machine(4).disk.clearFaults();
    ensemble.start(4);
    expect(await ensemble.simulation.settle(reply)).toMatchObject([{ status: 'fulfilled' }]);
    ensemble.machine(5).disk.release();
    await untilVoters(ensemble, [3, 4, 5]);
  },
);

trap(
  'a lone voter that restarts during a reconfiguration gets the votes of the new voters',
  [],
  async () => {
    const ensemble = await reconfigurable({ voters: 1, joiners: 2 });
    const operator = await operatorOn(ensemble, 1);
    await ensemble.simulation.sleep(FLUSH_MS);
    // They never hear of the change, and are in a later round than the restarted voter.
    ensemble.partition([1], [2, 3]);
    const reply = Promise.allSettled([operator.reconfig({ joiningServers: voterLines(2, 3) })]);
    await ensemble.simulation.sleep(FLUSH_MS);
    ensemble.crash(1, 'silent');
    await ensemble.simulation.sleep(SETTLE_MS);
    ensemble.heal();
    ensemble.start(1);
    await untilVoters(ensemble, [1, 2, 3]);
    await ensemble.simulation.settle(reply);
  },
);

trap(
  'a server with an abandoned configuration rejoins without that configuration’s voters',
  [],
  async () => {
    const { ensemble } = await proposeWithout(1, 2, 4, 5);
    for (const sid of ensemble.sids) {
      ensemble.crash(sid, 'reset', 'lost');
      ensemble.machine(sid).disk.clearFaults();
    }
    ensemble.start(1, 2);
    await ensemble.untilServing();
    ensemble.start(3);
    await untilVoters(ensemble, [1, 2, 3]);
    expect(hasNextConfig(ensemble, 3)).toBe(false);
  },
);

trap('an observer behind a follower helps a new leader finish a reconfiguration', [], async () => {
  const config = { observerMasterPort: 2_191 };
  const ensemble = await reconfigurable({ observers: 1, joiners: 1, config });
  const operator = await operatorOn(ensemble, 3);
  await ensemble.simulation.sleep(FLUSH_MS);
  ensemble.machine(5).disk.stall();
  const reply = Promise.allSettled([operator.reconfig({ newMembers: voterLines(3, 4, 5) })]);
  await ensemble.simulation.sleep(FLUSH_MS);
  for (const sid of ensemble.sids) ensemble.crash(sid);
  ensemble.start(1, 2, 3, 4);
  await untilVoters(ensemble, [3, 4, 5]);
  await ensemble.simulation.settle(reply);
});

trap(
  'a write that still needs voters who have become observers is committed by the next leader',
  ['a leader waits forever for voters that have become observers'],
  async () => {
    const ensemble = await reconfigurable();
    const [operator, writer] = [await operatorOn(ensemble, 3), await ensemble.connect(3)];
    await ensemble.simulation.sleep(FLUSH_MS);
    // Server 1 acknowledges the reconfiguration, but no follower's ACK of the write arrives.
    ensemble.machine(3).disk.stall();
    ensemble.simulation.network.block('server-2', 'server-3');
    const replies = [operator.reconfig({ joiningServers: observerLines(1, 2) })];
    await ensemble.simulation.sleep(FLUSH_MS);
    ensemble.simulation.network.block('server-1', 'server-3');
    const all = Promise.allSettled([...replies, writer.create('/in-flight', new Uint8Array())]);
    await ensemble.simulation.sleep(FLUSH_MS);
    ensemble.machine(3).disk.release();
    await ensemble.simulation.sleep(FLUSH_MS);
    for (const sid of [1, 2]) ensemble.simulation.network.reset(`server-${sid}`, 'server-3');
    ensemble.heal();
    await ensemble.simulation.settle(all);
    await untilVoters(ensemble, [3]);
    expect(countOf(await ensemble.checkTreesEqual(), '/in-flight')).toBe(1);
  },
);

trap(
  'without reconfigEnabled, a rolling restart adds a server and the leader keeps committing (ZOOKEEPER-2819, 3814, 3829)',
  [],
  async () => {
    // The files disagree for a while, which the invariants would report.
    const ensemble = new ScriptedEnsemble({ seed: 1, participantCount: 3, checked: false });
    ensemble.startAll();
    await ensemble.untilServing();
    const quorumVerifier = parseQuorumVerifier(voterLines(1, 2, 3, 4).replaceAll(',', '\n'));
    for (const sid of [ensemble.addServer(), 1, 2, 3]) {
      ensemble.configure(sid, { quorumVerifier, forceSnapshotSync: true });
      await ensemble.stop(sid);
      ensemble.start(sid);
      await ensemble.untilServing();
      const client = await ensemble.connect(sid);
      await fill(ensemble, client, `/via-${sid}-`, 1);
      const { data } = await ensemble.simulation.settle(client.getData('/zookeeper/config'));
      expect(decodeUtf8(data ?? new Uint8Array())).toBe(quorumVerifier.toString());
    }
    expect(countOf(await ensemble.checkTreesEqual(), '/via-')).toBe(4);
  },
);
