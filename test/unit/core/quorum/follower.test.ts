import { describe, expect, test } from 'vitest';
import { SNAPSHOT_NEEDED } from '../../../../src/core/quorum/sync/stateSummary.ts';
import { epoch, sessionId, sid, zxid as asZxid } from '../../../../src/core/wire/ids.ts';
import { decodeInt, decodeLearnerInfo } from '../../../../src/core/wire/learnerPayloads.ts';
import { OpCode } from '../../../../src/core/wire/opCodes.ts';
import { PacketType } from '../../../../src/core/wire/quorumPackets.ts';
import { encodeTxn } from '../../../../src/core/wire/txns.ts';
import {
  createTxn,
  describe as causeText,
  nodeOf,
  RoleBench,
  voteFor,
  zxidOf,
  type ScriptedServer,
} from './roleBench.ts';

/** Starts server 1 as a follower of scripted server 2. */
function following(prepare: (bench: RoleBench) => void = () => {}): {
  bench: RoleBench;
  leader: ScriptedServer;
} {
  const bench = new RoleBench({ sid: 1 }).boot();
  prepare(bench);
  const leader = bench.scripted(2).listen();
  bench.follow(2);
  return { bench, leader };
}

/** Like {@link following}, but syncs the follower to `newEpoch` with an empty DIFF. */
function synced(newEpoch = 1) {
  const { bench, leader } = following();
  leader.expect(PacketType.FOLLOWERINFO);
  leader.leaderInfo(newEpoch).expect(PacketType.ACKEPOCH);
  leader.send(PacketType.DIFF, zxidOf(0, 0)).newLeader(newEpoch).expect(PacketType.ACK);
  leader.upToDate().expect(PacketType.ACK);
  bench.until(() => bench.peer.serving !== null, 'it serves');
  return { bench, leader };
}

const hasNode = (bench: RoleBench, ...[zxid]: [ReturnType<typeof zxidOf>]): boolean =>
  bench.peer.db.tree.getNode(nodeOf(zxid)) !== null;

describe('registration', () => {
  test('sends the follower’s sid and accepted epoch', () => {
    const { leader } = following((bench) => void bench.history(3, 2));
    const info = leader.expect(PacketType.FOLLOWERINFO);
    expect(info.zxid).toBe(zxidOf(3, 0));
    expect(decodeLearnerInfo(info.data ?? new Uint8Array())).toEqual({
      serverid: 1n,
      protocolVersion: 0x10000,
      configVersion: 0n,
    });
  });

  test('saves the new epoch to disk before acknowledging it', () => {
    const { bench, leader } = following((it) => void it.history(3, 2));
    leader.expect(PacketType.FOLLOWERINFO);
    expect(bench.epochOnDisk('acceptedEpoch')).toBe(3);
    const ack = leader.leaderInfo(5).expect(PacketType.ACKEPOCH);
    expect(bench.epochOnDisk('acceptedEpoch')).toBe(5);
    expect(bench.epochOnDisk('currentEpoch')).toBe(3);
    expect(ack.zxid).toBe(zxidOf(3, 2));
    expect(decodeInt(ack.data ?? new Uint8Array())).toBe(3);
  });

  test('answers -1 to an epoch that the follower has accepted before', () => {
    const { leader } = following((bench) => void bench.history(3, 2));
    leader.expect(PacketType.FOLLOWERINFO);
    const ack = leader.leaderInfo(3).expect(PacketType.ACKEPOCH);
    expect(decodeInt(ack.data ?? new Uint8Array())).toBe(-1);
  });

  test('rejects a leader whose epoch is older than the accepted one', () => {
    const { bench, leader } = following((it) => void it.history(3, 2));
    leader.expect(PacketType.FOLLOWERINFO);
    leader.leaderInfo(2);
    bench.until(() => bench.ended !== null, 'the follower disconnects');
    expect(bench.ended).toMatchObject({ kind: 'olderEpoch', epoch: 2n, acceptedEpoch: 3n });
    expect(bench.epochOnDisk('acceptedEpoch')).toBe(3);
  });

  test('stops connecting when its leader votes for another server in the same round', () => {
    const bench = new RoleBench({ sid: 1 }).boot();
    bench.scripted(2);
    bench.follow(2);
    const { electionEpoch } = voteFor(2);
    bench.role?.reportLookingSid(sid(2), voteFor(2));
    bench.role?.reportLookingSid(sid(3), voteFor(1));
    bench.role?.reportLookingSid(sid(2), { ...voteFor(1), electionEpoch: electionEpoch - 1n });
    // Votes only improve within a round, so this is a late answer from Apache.
    bench.role?.reportLookingSid(sid(2), voteFor(1));
    bench.role?.reportLookingSid(sid(2), voteFor(3));
    bench.until(() => bench.ended !== null, 'it gives up');
    expect(bench.ended && causeText(bench.ended)).toContain('server 2 now votes for server 3');
  });

  test('takes an earlier round for a restart only if the election connection was replaced', () => {
    const bench = new RoleBench({ sid: 1 }).boot();
    bench.scripted(2);
    bench.follow(2);
    const earlier = { ...voteFor(2), electionEpoch: voteFor(2).electionEpoch - 1n };
    bench.role?.reportLookingSid(sid(2), earlier);
    bench.role?.reportDisconnectedSid(sid(2));
    bench.simulation.time.runFor(50);
    expect(bench.ended).toBeNull();
    bench.role?.reportLookingSid(sid(2), earlier);
    bench.simulation.time.runFor(1);
    expect(bench.ended && causeText(bench.ended)).toContain('has started another election');
  });

  test('without finalizeEarly, tries five times to connect, then gives up', () => {
    const bench = new RoleBench({ sid: 1, config: { finalizeEarly: false } }).boot();
    bench.scripted(2);
    bench.follow(2);
    bench.until(() => bench.ended !== null, 'it gives up');
    expect(bench.ended && causeText(bench.ended)).toContain('5 tries');
  });
});

describe('synchronisation', () => {
  test('writes the history, then the epoch, then acknowledges NEWLEADER (ZOOKEEPER-3911, 4643, 4646, 4785)', () => {
    const { bench, leader } = following();
    leader.expect(PacketType.FOLLOWERINFO);
    leader.leaderInfo(1).expect(PacketType.ACKEPOCH);
    const zxids = [zxidOf(1, 1), zxidOf(1, 2), zxidOf(1, 3)];
    leader.send(PacketType.DIFF, zxidOf(1, 3));
    for (const zxid of zxids) leader.propose(zxid).commit(zxid);
    leader.newLeader(1);
    const ack = leader.expect(PacketType.ACK);
    expect(ack.zxid).toBe(zxidOf(1, 0));
    expect(bench.peer.db.lastDurableZxid).toBe(zxidOf(1, 3));
    expect(bench.epochOnDisk('currentEpoch')).toBe(1);
    const order = bench.events
      .map((event) => event.type)
      .filter((type) => type === 'appended' || type === 'flushed' || type === 'epochWritten');
    expect(order.slice(-5)).toEqual([
      'appended',
      'appended',
      'appended',
      'flushed',
      'epochWritten',
    ]);
    expect(zxids.every((zxid) => hasNode(bench, zxid))).toBe(true);
  });

  test('buffers uncommitted proposals until UPTODATE (ZOOKEEPER-4394, 4685)', () => {
    const { bench, leader } = following();
    leader.expect(PacketType.FOLLOWERINFO);
    leader.leaderInfo(1).expect(PacketType.ACKEPOCH);
    leader.send(PacketType.DIFF, zxidOf(1, 1)).propose(zxidOf(1, 1)).commit(zxidOf(1, 1));
    leader.propose(zxidOf(1, 2)).newLeader(1);
    expect(leader.expect(PacketType.ACK).zxid).toBe(zxidOf(1, 0));
    // A COMMIT between NEWLEADER and UPTODATE.
    leader.commit(zxidOf(1, 2)).propose(zxidOf(1, 3)).expectSilence(200);
    expect(bench.peer.db.lastAppendedZxid).toBe(zxidOf(1, 1));
    leader.upToDate();
    expect(leader.expect(PacketType.ACK).zxid).toBe(zxidOf(1, 0));
    expect(leader.expect(PacketType.ACK).zxid).toBe(zxidOf(1, 2));
    expect(leader.expect(PacketType.ACK).zxid).toBe(zxidOf(1, 3));
    expect(hasNode(bench, zxidOf(1, 2))).toBe(true);
    expect(hasNode(bench, zxidOf(1, 3))).toBe(false);
    leader.commit(zxidOf(1, 3));
    bench.until(() => hasNode(bench, zxidOf(1, 3)), 'the commit is applied');
  });

  test('reports the new epoch to the election once the follower is up to date', () => {
    const { bench } = synced(4);
    expect(bench.peer.electionEpochs).toEqual([epoch(4)]);
    expect(bench.peer.zabState()).toBe('BROADCAST');
  });

  test('takes no snapshot for a DIFF', () => {
    const { bench } = synced();
    expect(bench.eventsOf('snapshotStarted').length).toBeLessThanOrEqual(1);
  });

  test('saves a SNAP to memory and disk before acknowledging NEWLEADER, and continues the history from there', () => {
    const { bench, leader } = following();
    leader.expect(PacketType.FOLLOWERINFO);
    const ack = leader.leaderInfo(1).expect(PacketType.ACKEPOCH);
    expect([ack.zxid, decodeInt(ack.data ?? new Uint8Array())]).toEqual([zxidOf(0, 0), 0]);
    leader.snapshot(1, 3).expectSilence(100);
    expect(bench.epochOnDisk('currentEpoch')).toBe(0);
    leader.newLeader(1);
    expect(leader.expect(PacketType.ACK).zxid).toBe(zxidOf(1, 0));
    expect(bench.epochOnDisk('currentEpoch')).toBe(1);
    expect(bench.peer.db.lastDurableZxid).toBe(zxidOf(1, 3));
    expect(hasNode(bench, zxidOf(1, 3))).toBe(true);

    leader.propose(zxidOf(1, 4)).expectSilence(50);
    expect(hasNode(bench, zxidOf(1, 4))).toBe(false);
    leader.commit(zxidOf(1, 4)).upToDate();
    expect(leader.expect(PacketType.ACK).zxid).toBe(zxidOf(1, 0));
    expect(leader.expect(PacketType.ACK).zxid).toBe(zxidOf(1, 4));
    expect(hasNode(bench, zxidOf(1, 4))).toBe(true);
    bench.reboot();
    expect(bench.peer.db.tree.lastProcessedZxid).toBe(zxidOf(1, 4));
    expect([1, 2, 3, 4].every((counter) => hasNode(bench, zxidOf(1, counter)))).toBe(true);
  });

  test('reports no digest mismatch after a fuzzy SNAP, even after a restart', () => {
    const { bench, leader } = following();
    leader.expect(PacketType.FOLLOWERINFO);
    leader.leaderInfo(1).expect(PacketType.ACKEPOCH);
    leader.snapshot(1, 4, 2);
    for (const counter of [3, 4]) {
      const zxid = zxidOf(1, counter);
      const { tree } = new RoleBench({ sid: 2 }).boot().history(1, counter).peer.db;
      leader.send(PacketType.PROPOSAL, zxid, createTxn(zxid, tree.treeDigest())).commit(zxid);
    }
    leader.newLeader(1).expect(PacketType.ACK);
    leader.upToDate().expect(PacketType.ACK);
    bench.until(
      () => bench.eventsOf('snapshotTaken').some(({ zxid }) => zxid === zxidOf(1, 4)),
      'it has a snapshot of its own',
    );
    bench.reboot();
    expect(bench.peer.db.tree.lastProcessedZxid).toBe(zxidOf(1, 4));
    expect(bench.eventsOf('digestMismatch')).toEqual([]);
  });

  test('detects a digest mismatch after a SNAP once the follower is up to date', () => {
    const { bench, leader } = following();
    leader.expect(PacketType.FOLLOWERINFO);
    leader.leaderInfo(1).expect(PacketType.ACKEPOCH);
    leader.snapshot(1, 2).newLeader(1).expect(PacketType.ACK);
    leader.upToDate().expect(PacketType.ACK);
    const zxid = zxidOf(1, 3);
    leader.send(PacketType.PROPOSAL, zxid, createTxn(zxid, 77n)).commit(zxid);
    bench.until(() => hasNode(bench, zxid), 'the commit is applied');
    expect(bench.eventsOf('digestMismatch')).toMatchObject([{ zxid, expected: 77n }]);
  });

  test('accepts everything at once: DIFF, a session, NEWLEADER and UPTODATE', () => {
    const { bench, leader } = following();
    leader.expect(PacketType.FOLLOWERINFO);
    leader.leaderInfo(1).expect(PacketType.ACKEPOCH);
    const [id, zxid] = [sessionId(0x333n), zxidOf(1, 1)];
    const session = encodeTxn({
      header: { clientId: id, cxid: 0, zxid, time: 1_000, type: OpCode.createSession },
      txn: { type: OpCode.createSession, timeOut: 30_000 },
      digest: null,
    });
    leader.send(PacketType.DIFF, zxid).send(PacketType.PROPOSAL, zxid, session).commit(zxid);
    leader.newLeader(1).upToDate();
    for (let answer = 0; answer < 2; answer++) {
      expect(leader.expect(PacketType.ACK).zxid).toBe(zxidOf(1, 0));
    }
    expect(bench.peer.serving?.lastProcessedZxid).toBe(zxid);
    expect(bench.peer.db.sessionsWithTimeouts.get(id)).toBe(30_000);
    bench.reboot();
    expect(bench.peer.db.sessionsWithTimeouts.get(id)).toBe(30_000);
    expect(bench.epochOnDisk('currentEpoch')).toBe(1);
  });

  test('removes uncommitted transactions on TRUNC, and continues from there', () => {
    const { bench, leader } = following((it) => void it.history(1, 5));
    leader.expect(PacketType.FOLLOWERINFO);
    leader.leaderInfo(2).expect(PacketType.ACKEPOCH);
    leader.send(PacketType.TRUNC, zxidOf(1, 3)).propose(zxidOf(2, 1)).commit(zxidOf(2, 1));
    leader.newLeader(2).expect(PacketType.ACK);
    expect(hasNode(bench, zxidOf(1, 3))).toBe(true);
    expect(hasNode(bench, zxidOf(1, 4))).toBe(false);
    bench.reboot();
    expect(bench.peer.db.tree.lastProcessedZxid).toBe(zxidOf(2, 1));
    expect(hasNode(bench, zxidOf(1, 5))).toBe(false);
    expect(hasNode(bench, zxidOf(2, 1))).toBe(true);
  });

  describe('an impossible TRUNC', () => {
    /** Sends the follower a TRUNC to a zxid that it cannot truncate to. */
    function refused() {
      const { bench, leader } = following((it) => void it.history(2, 2));
      leader.expect(PacketType.FOLLOWERINFO);
      leader.leaderInfo(3).expect(PacketType.ACKEPOCH);
      leader.send(PacketType.TRUNC, zxidOf(1, 7));
      bench.until(() => bench.ended !== null, 'the follower disconnects');
      bench.stop();
      return { bench, leader };
    }

    test('leaves the data intact until the server reconnects and receives a snapshot', () => {
      const { bench, leader } = refused();
      expect(bench.peer.failure).toBeNull();
      expect(hasNode(bench, zxidOf(2, 2))).toBe(true);

      bench.follow(2, 3);
      leader.expect(PacketType.FOLLOWERINFO);
      const ack = leader.leaderInfo(4).expect(PacketType.ACKEPOCH);
      expect(ack.zxid).toBe(SNAPSHOT_NEEDED);
      expect(decodeInt(ack.data ?? new Uint8Array())).toBe(2);
      expect(bench.peer.db.lastDurableZxid).toBe(zxidOf(2, 2));
      leader.snapshot(1, 7).newLeader(4).expect(PacketType.ACK);
      bench.reboot();
      expect(bench.peer.db.lastDurableZxid).toBe(zxidOf(1, 7));
      expect(hasNode(bench, zxidOf(2, 2))).toBe(false);
      expect(bench.epochOnDisk('currentEpoch')).toBe(4);
    });

    test('does not hide the real zxid from a leader that may have to step down', () => {
      const { bench, leader } = refused();
      bench.follow(2, 2);
      leader.expect(PacketType.FOLLOWERINFO);
      expect(leader.leaderInfo(4).expect(PacketType.ACKEPOCH).zxid).toBe(zxidOf(2, 2));
      leader.send(PacketType.DIFF, zxidOf(2, 2)).newLeader(4).expect(PacketType.ACK);
      leader.hangUp();
      bench.until(() => bench.ended !== null, 'the follower disconnects');
      bench.stop();

      bench.follow(2, 5);
      leader.expect(PacketType.FOLLOWERINFO);
      expect(leader.leaderInfo(6).expect(PacketType.ACKEPOCH).zxid).toBe(zxidOf(2, 2));
    });

    test('leads to a snapshot request to the same leader, whose epoch is already acknowledged', () => {
      const { bench, leader } = refused();
      bench.follow(2, 2);
      leader.expect(PacketType.FOLLOWERINFO);
      const ack = leader.leaderInfo(3).expect(PacketType.ACKEPOCH);
      expect(decodeInt(ack.data ?? new Uint8Array())).toBe(-1);
      expect(ack.zxid).toBe(SNAPSHOT_NEEDED);
    });

    test('makes the server accept only a snapshot', () => {
      const { bench, leader } = refused();
      bench.follow(2, 3);
      leader.expect(PacketType.FOLLOWERINFO);
      leader.leaderInfo(4).expect(PacketType.ACKEPOCH);
      leader.send(PacketType.DIFF, zxidOf(1, 7)).newLeader(4);
      bench.until(() => bench.ended !== null, 'the follower disconnects');
      expect(bench.ended && causeText(bench.ended)).toContain('expected SNAP, got DIFF');
      expect(hasNode(bench, zxidOf(2, 2))).toBe(true);
    });
  });

  test('marks memory as stale when the leader is lost before NEWLEADER (ZOOKEEPER-3642, 5094)', () => {
    const { bench, leader } = following();
    leader.expect(PacketType.FOLLOWERINFO);
    leader.leaderInfo(1).expect(PacketType.ACKEPOCH);
    leader.send(PacketType.DIFF, zxidOf(1, 1)).propose(zxidOf(1, 1)).commit(zxidOf(1, 1));
    bench.until(() => hasNode(bench, zxidOf(1, 1)), 'it is applied');
    leader.hangUp();
    bench.until(() => bench.ended !== null, 'the follower disconnects');
    expect(bench.peer.memoryIsStale).toBe(true);
    expect(bench.epochOnDisk('currentEpoch')).toBe(0);
  });

  test.each([
    ['NEWLEADER of another epoch', (it: ScriptedServer) => it.newLeader(9)],
    ['a gap in the history', (it: ScriptedServer) => it.propose(zxidOf(1, 1), zxidOf(1, 3))],
    [
      'an out-of-order COMMIT',
      (it: ScriptedServer) => it.propose(zxidOf(1, 1)).commit(zxidOf(1, 2)),
    ],
    ['a COMMIT without a proposal', (it: ScriptedServer) => it.commit(zxidOf(1, 1))],
    ['UPTODATE before NEWLEADER', (it: ScriptedServer) => it.upToDate()],
    [
      'a malformed proposal',
      (it: ScriptedServer) => it.send(PacketType.PROPOSAL, zxidOf(1, 1), new Uint8Array([1, 2, 3])),
    ],
    ['a malformed packet', (it: ScriptedServer) => it.sendBytes(new Uint8Array(32).fill(0x7f))],
  ])('disconnects without an ACK on %s', (_what, send) => {
    const { bench, leader } = following();
    leader.expect(PacketType.FOLLOWERINFO);
    leader.leaderInfo(1).expect(PacketType.ACKEPOCH);
    leader.send(PacketType.DIFF, zxidOf(0, 0));
    send(leader);
    bench.until(() => bench.ended !== null, 'the follower disconnects');
    expect(bench.ended?.kind).toBe('leaderLost');
    expect(bench.epochOnDisk('currentEpoch')).toBe(0);
    leader.expectSilence(500);
    expect(bench.peer.failure).toBeNull();
  });

  test('recovers from a power failure at any point', () => {
    for (let afterMs = 0; afterMs < 12; afterMs += 0.25) {
      const { bench, leader } = following((it) => void it.history(1, 2));
      leader.expect(PacketType.FOLLOWERINFO);
      leader.leaderInfo(3).expect(PacketType.ACKEPOCH);
      leader.send(PacketType.DIFF, zxidOf(2, 2));
      for (const zxid of [zxidOf(2, 1), zxidOf(2, 2)]) leader.propose(zxid).commit(zxid);
      leader.newLeader(3);
      bench.simulation.time.runFor(afterMs);
      bench.reboot();
      const { db, epochs } = bench.peer;
      expect(epochs.acceptedEpoch).toBe(3n);
      expect([1n, 3n]).toContain(epochs.currentEpoch);
      if (epochs.currentEpoch === 3n) expect(db.lastDurableZxid).toBe(zxidOf(2, 2));
      expect(db.tree.lastProcessedZxid).toBe(db.lastDurableZxid);
    }
  });
});

describe('broadcast', () => {
  test('acknowledges a proposal after saving it, and applies it when it is committed', () => {
    const { bench, leader } = synced();
    leader.propose(zxidOf(1, 1));
    expect(leader.expect(PacketType.ACK).zxid).toBe(zxidOf(1, 1));
    expect(bench.peer.db.lastDurableZxid).toBe(zxidOf(1, 1));
    expect(hasNode(bench, zxidOf(1, 1))).toBe(false);
    leader.commit(zxidOf(1, 1));
    bench.until(() => hasNode(bench, zxidOf(1, 1)), 'it is applied');
  });

  test('skips a proposal that the follower has seen', () => {
    const { leader } = synced();
    leader.propose(zxidOf(1, 1)).expect(PacketType.ACK);
    leader.propose(zxidOf(1, 1)).expectSilence(100);
    leader.propose(zxidOf(1, 2));
    expect(leader.expect(PacketType.ACK).zxid).toBe(zxidOf(1, 2));
  });

  test.each([
    ['a missing proposal', (it: ScriptedServer) => it.propose(zxidOf(1, 2))],
    [
      'an out-of-order COMMIT',
      (it: ScriptedServer) => it.propose(zxidOf(1, 1), zxidOf(1, 2)).commit(zxidOf(1, 2)),
    ],
    ['an INFORM', (it: ScriptedServer) => it.send(PacketType.INFORM, zxidOf(1, 1))],
    ['an unsolicited SYNC', (it: ScriptedServer) => it.send(PacketType.SYNC, asZxid(0n))],
    [
      'an unsolicited REVALIDATE',
      (it: ScriptedServer) => it.send(PacketType.REVALIDATE, asZxid(-1n), new Uint8Array(9)),
    ],
  ])('drops the leader on %s', (_what, send) => {
    const { bench, leader } = synced();
    send(leader);
    bench.until(() => bench.ended !== null, 'the follower disconnects');
    expect(bench.ended).toMatchObject({ kind: 'leaderLost', leader: 2n });
  });

  test('answers a PING with the same zxid and the active sessions, or an empty buffer', () => {
    const { leader } = synced();
    leader.send(PacketType.PING, zxidOf(1, 0));
    const pong = leader.expect(PacketType.PING);
    expect(pong.zxid).toBe(zxidOf(1, 0));
    expect(pong.data).toEqual(new Uint8Array(0));
  });

  test('drops a leader that is silent for syncLimit ticks', () => {
    const { bench } = synced();
    const { nowMs } = bench.simulation.time;
    bench.until(() => bench.ended !== null, 'the follower disconnects');
    expect(bench.simulation.time.nowMs - nowMs).toBeGreaterThan(450);
    expect(bench.simulation.time.nowMs - nowMs).toBeLessThan(600);
    expect(bench.ended && causeText(bench.ended)).toContain('500 ms');
  });

  test('leaves no timer, socket or write behind when it stops', () => {
    const { bench, leader } = synced();
    leader.propose(zxidOf(1, 1));
    bench.stop();
    expect(leader.expectClosed()).toBe('ended');
    const appended = bench.eventsOf('appended').length;
    bench.simulation.time.runFor(2_000);
    expect(bench.eventsOf('appended').length).toBe(appended);
    expect(bench.ended).toBeNull();
  });
});
