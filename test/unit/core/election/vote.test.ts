import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { QuorumVerifier } from '../../../../src/core/config/quorumVerifier.ts';
import { SyncedLearnerTracker } from '../../../../src/core/election/syncedLearnerTracker.ts';
import {
  sameVote,
  findWinningField,
  type LeaderProposal,
  type Vote,
} from '../../../../src/core/election/vote.ts';
import { epoch, sid, zxid } from '../../../../src/core/wire/ids.ts';
import { verifierOf } from './electingPeer.ts';

const proposal = (id: number, logged: number, peerEpoch: number): LeaderProposal => ({
  id: sid(id),
  zxid: zxid(BigInt(logged)),
  peerEpoch: epoch(peerEpoch),
});

const vote = (fields: Partial<Vote> = {}): Vote => ({
  ...proposal(1, 2, 3),
  version: 0,
  electionEpoch: 4n,
  state: 'LOOKING',
  ...fields,
});

describe('the order of votes', () => {
  it('compares epoch, then zxid, then sid', () => {
    expect(findWinningField(proposal(1, 0, 2), proposal(9, 9, 1))).toBe('peerEpoch');
    expect(findWinningField(proposal(1, 1, 1), proposal(9, 0, 1))).toBe('zxid');
    expect(findWinningField(proposal(2, 1, 1), proposal(1, 1, 1))).toBe('sid');
    expect(findWinningField(proposal(1, 1, 1), proposal(1, 1, 1))).toBeNull();
    expect(findWinningField(proposal(9, 9, 0), proposal(1, 0, 1))).toBeNull();
  });

  it('is total: of two different votes, exactly one wins', async () => {
    const some = fc
      .tuple(fc.nat(2), fc.nat(2), fc.nat(2))
      .map(([id, logged, of]) => proposal(id, logged, of));
    await fc.assert(
      fc.property(some, some, (a, b) => {
        const equal = a.id === b.id && a.zxid === b.zxid && a.peerEpoch === b.peerEpoch;
        const wins = [findWinningField(a, b), findWinningField(b, a)].filter((by) => by !== null);
        expect(wins).toHaveLength(equal ? 0 : 1);
      }),
    );
  });
});

describe('two votes agree', () => {
  it('during an election only if everything in them is equal', () => {
    const following = vote({ state: 'FOLLOWING' });
    expect(sameVote(vote(), following)).toBe(true);
    for (const other of [
      { id: sid(2) },
      { zxid: zxid(3n) },
      { electionEpoch: 5n },
      { peerEpoch: epoch(4) },
    ]) {
      expect(sameVote(vote(other), following)).toBe(false);
      expect(sameVote(following, vote(other))).toBe(false);
    }
  });

  it('after an election even if their zxids and rounds differ', () => {
    const one = vote({ state: 'FOLLOWING', version: 2 });
    const other = vote({ state: 'LEADING', version: 1, zxid: zxid(9n), electionEpoch: 9n });
    expect(sameVote(one, other)).toBe(true);
    expect(sameVote(one, { ...other, peerEpoch: epoch(4) })).toBe(false);
    expect(sameVote(one, { ...other, id: sid(4) })).toBe(false);
  });

  it('even across epochs if one has version 0, which reports the epoch differently', () => {
    const old = vote({ state: 'FOLLOWING', version: 0, peerEpoch: epoch(1) });
    const recent = vote({ state: 'LEADING', version: 2, peerEpoch: epoch(2) });
    expect(sameVote(old, recent)).toBe(true);
    expect(sameVote(old, { ...recent, version: 0 })).toBe(false);
    expect(sameVote(old, { ...recent, id: sid(2) })).toBe(false);
  });
});

const trackerOf = (
  current: QuorumVerifier,
  lastSeen: QuorumVerifier | null,
): SyncedLearnerTracker =>
  SyncedLearnerTracker.of({
    quorumVerifier: () => current,
    lastSeenQuorumVerifier: () => lastSeen,
  });

describe('the count of agreeing votes', () => {
  it('needs a quorum of both configurations during a reconfiguration', () => {
    const old = verifierOf(3);
    const next = verifierOf(5, [], 'version=100000005');
    const tracker = trackerOf(old, next);
    for (const number of [1, 2]) tracker.addAck(sid(number));
    expect(tracker.hasAllQuorums()).toBe(false);
    tracker.addAck(sid(5));
    expect(tracker.hasAllQuorums()).toBe(true);
    expect(tracker.hasEveryVoter(new Set())).toBe(false);
    expect(tracker.hasEveryVoter(new Set([3, 4].map(sid)))).toBe(true);
  });

  it('ignores a last seen configuration that is not newer', () => {
    const tracker = trackerOf(verifierOf(3), verifierOf(5));
    for (const number of [1, 2, 4]) tracker.addAck(sid(number));
    expect(tracker.supporters()).toEqual([1n, 2n]);
    expect(tracker.hasAllQuorums()).toBe(true);
  });

  it('ignores observers', () => {
    const tracker = trackerOf(verifierOf(4, [3, 4]), null);
    expect([1, 3, 4].map((number) => tracker.addAck(sid(number)))).toEqual([true, false, false]);
    expect(tracker.hasAllQuorums()).toBe(false);
    tracker.addAck(sid(2));
    expect([tracker.hasAllQuorums(), tracker.hasEveryVoter(new Set())]).toEqual([true, true]);
  });
});
