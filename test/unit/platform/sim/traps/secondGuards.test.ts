/**
 * Bugs that lose no data because a second safeguard masks them. Each test shows what the mutated line is for, and
 * that the second safeguard works.
 */

import { expect, vi } from 'vitest';
import { Electorate } from '../../../../../src/core/election/electorate.ts';
import { Tally } from '../../../../../src/core/election/tally.ts';
import { planSync } from '../../../../../src/core/quorum/sync/syncPlanner.ts';
import { ScriptedEnsemble } from '../../../../sim/scriptedEnsemble.ts';
import type { Notification } from '../../../../../src/core/wire/electionMessages.ts';
import { epoch, makeZxid, sid, zxid } from '../../../../../src/core/wire/ids.ts';
import { ElectingPeer, verifierOf } from '../../../core/election/electingPeer.ts';
import { countOf, fillAt } from './scene.ts';
import { trap } from './trap.ts';

// Simulations are CPU-bound, so allow for a busy machine.
vi.setConfig({ testTimeout: 60_000 });

/** After the votes of two other servers, and before the end of their election. */
const LATE_MS = [45, 60] as const;

trap(
  'the best candidate leads even if its vote arrives late, and no write is lost whichever server leads',
  [
    'an election ends without waiting for better votes',
    'a quorum of votes is treated as unanimous',
  ],
  async () => {
    const ensemble = new ScriptedEnsemble({ seed: 61, participantCount: 3 });
    ensemble.startAll();
    await ensemble.untilServing();
    await fillAt(ensemble, await ensemble.untilQuorum(), '/kept-', 5);
    await ensemble.untilServing(...ensemble.sids);
    for (const server of ensemble.sids) ensemble.crash(server);
    for (const other of ['server-1', 'server-2']) {
      ensemble.simulation.network.setLatency('server-3', other, LATE_MS);
      ensemble.simulation.network.setLatency(other, 'server-3', LATE_MS);
    }
    ensemble.startAll();
    const leader = await ensemble.untilQuorum();
    await ensemble.untilServing(...ensemble.sids);
    expect(countOf(await ensemble.checkTreesEqual(), '/kept-')).toBe(5);
    expect(leader).toBe(sid(3));
  },
);

/** A server that looks for a leader for the second time. */
function lookingAgain(): Tally {
  const tally = new Tally(sid(1), new Electorate(new ElectingPeer(1, verifierOf(3))));
  tally.startElection();
  tally.startElection();
  return tally;
}

const vote = (state: Notification['state'], electionEpoch: bigint): Notification => ({
  version: 2,
  state,
  leader: sid(3),
  zxid: zxid(0n),
  electionEpoch,
  peerEpoch: epoch(0),
  config: null,
});

trap(
  'a vote from an earlier round changes no other vote, and would not count either',
  ['votes from an earlier round are accepted'],
  () => {
    const tally = lookingAgain();
    tally.proposal = { id: sid(3), zxid: zxid(0n), peerEpoch: epoch(0) };
    tally.count(sid(3), vote('LOOKING', 1n));
    tally.count(sid(2), vote('LOOKING', 2n));
    expect(tally.agreeing().supporters()).toEqual([sid(2)]);
    expect(tally.ignoreReason(vote('LOOKING', 1n))).not.toBeNull();
    expect(tally.ignoreReason(vote('LOOKING', 2n))).toBeNull();
  },
);

trap(
  'no server votes for a leader of an earlier round',
  ['votes are not cleared when a new round starts'],
  () => {
    const tally = lookingAgain();
    tally.countDecidedVote(sid(3), vote('LEADING', 2n));
    expect([...tally.leadersWithoutQuorum()]).toHaveLength(1);
    tally.adoptRound(3n);
    expect([...tally.leadersWithoutQuorum()]).toEqual([]);
  },
);

trap(
  'a SNAP replaces uncommitted transactions of an older epoch, because ZooKeeper servers cannot truncate across epochs',
  ['a log is truncated across an epoch boundary'],
  () => {
    const at = (of: number, counter: bigint) => makeZxid(epoch(of), counter);
    const committed = [at(1, 1n), at(1, 2n), at(2, 1n)];
    const decision = planSync({
      peerLastZxid: at(1, 4n),
      lastProcessedZxid: at(2, 1n),
      committedLog: committed.map((one) => ({ zxid: one, bytes: new Uint8Array(0) })),
      txnLogSyncEnabled: true,
      forceSnapshotSync: false,
      maxProposalBytes: 1_000,
    });
    expect(decision).toMatchObject({ kind: 'plan', plan: { sync: 'SNAP' } });
  },
);
