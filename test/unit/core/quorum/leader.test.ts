import { describe, expect, test } from 'vitest';
import type { Vote } from '../../../../src/core/election/vote.ts';
import { epoch, sid as asSid, zxid as asZxid } from '../../../../src/core/wire/ids.ts';
import {
  decodeInt,
  encodeForwardedRequest,
  encodeRevalidate,
} from '../../../../src/core/wire/learnerPayloads.ts';
import { sessionId } from '../../../../src/core/wire/ids.ts';
import { OpCode } from '../../../../src/core/wire/opCodes.ts';
import { PacketType } from '../../../../src/core/wire/quorumPackets.ts';
import { toBytes } from '../../../../src/core/wire/jute.ts';
import { decodeTxn } from '../../../../src/core/wire/txns.ts';
import { describe as causeText, RoleBench, zxidOf, type ScriptedServer } from './roleBench.ts';

/** Starts server 3 as the leader of three voters and observer 4. The other servers are scripted. */
function leading(prepare: (bench: RoleBench) => void = () => {}, config = {}): RoleBench {
  const bench = new RoleBench({ sid: 3, observers: 1, config }).boot();
  prepare(bench);
  return bench.lead();
}

/** Connects a follower that has the leader's history, and runs the handshake through UPTODATE. */
function joined(
  bench: RoleBench,
  sid: number,
  epoch: number,
  lastZxid = zxidOf(0, 0),
): ScriptedServer {
  const follower = bench
    .scripted(sid)
    .dial(3)
    .info(epoch - 1);
  follower.expect(PacketType.LEADERINFO);
  follower.ackEpoch(epoch - 1, lastZxid).expect(PacketType.DIFF);
  follower.expect(PacketType.NEWLEADER);
  follower.send(PacketType.ACK, zxidOf(epoch, 0)).expect(PacketType.UPTODATE);
  return follower.send(PacketType.ACK, zxidOf(epoch, 0));
}

/** The vote of a server that looks for a leader. */
const vote = (leader: number, round: bigint): Vote => ({
  version: 2,
  id: asSid(leader),
  zxid: zxidOf(0, 0),
  peerEpoch: epoch(0),
  electionEpoch: round,
  state: 'LOOKING',
});

/** A forwarded createSession, the simplest possible write. */
const createSession = (id: bigint): Uint8Array =>
  encodeForwardedRequest({
    sessionId: sessionId(id),
    cxid: 0,
    type: OpCode.createSession,
    payload: toBytes((writer) => writer.int(4_000)),
  });

const write = (follower: ScriptedServer, id: bigint): ScriptedServer =>
  follower.send(PacketType.REQUEST, asZxid(-1n), createSession(id));

describe('discovery and synchronisation', () => {
  test('the handshake with a follower writes each epoch file at the right step', () => {
    const bench = leading();
    const follower = bench.scripted(1).dial(3).info(0);
    const info = follower.expect(PacketType.LEADERINFO);
    expect(info.zxid).toBe(zxidOf(1, 0));
    expect(decodeInt(info.data ?? new Uint8Array())).toBe(0x10000);
    expect(bench.epochOnDisk('acceptedEpoch')).toBe(1);
    expect(bench.epochOnDisk('currentEpoch')).toBe(0);
    follower.ackEpoch(0, zxidOf(0, 0));
    expect(follower.expect(PacketType.DIFF).zxid).toBe(zxidOf(0, 0));
    const newLeader = follower.expect(PacketType.NEWLEADER);
    expect(newLeader.zxid).toBe(zxidOf(1, 0));
    expect(new TextDecoder().decode(newLeader.data ?? undefined)).toBe(bench.verifier.toString());
    follower.send(PacketType.ACK, zxidOf(1, 0));
    expect(follower.expect(PacketType.UPTODATE).zxid).toBe(-1n);
    expect(bench.epochOnDisk('currentEpoch')).toBe(1);
    expect(bench.peer.serving?.lastProcessedZxid).toBe(zxidOf(1, 0));
    expect(bench.peer.electionEpochs).toEqual([1n]);
  });

  test('the new epoch is higher than every epoch that any server has accepted', () => {
    const bench = leading((it) => void it.history(2, 1));
    bench.scripted(4).dial(3).info(9, 'observer');
    const follower = bench.scripted(1).dial(3);
    bench.simulation.time.runFor(20);
    follower.info(5);
    expect(follower.expect(PacketType.LEADERINFO).zxid).toBe(zxidOf(10, 0));
  });

  test('observers do not count towards the epoch, ACKEPOCH or NEWLEADER quorums (ZOOKEEPER-2959)', () => {
    const bench = leading();
    const observer = bench.scripted(4).dial(3).info(0, 'observer').expectSilence(100);
    const follower = bench.scripted(1).dial(3).info(0);
    follower.expect(PacketType.LEADERINFO);
    observer.expect(PacketType.LEADERINFO);
    observer.ackEpoch(0, zxidOf(0, 0)).expectSilence(100);
    follower.ackEpoch(0, zxidOf(0, 0)).expect(PacketType.DIFF);
    observer.expect(PacketType.DIFF);
    observer.expect(PacketType.NEWLEADER);
    observer.send(PacketType.ACK, zxidOf(1, 0)).expectSilence(100);
    expect(bench.peer.serving).toBeNull();
    follower.expect(PacketType.NEWLEADER);
    follower.send(PacketType.ACK, zxidOf(1, 0)).expect(PacketType.UPTODATE);
    observer.expect(PacketType.UPTODATE);
  });

  test('a follower with the leader’s history gets no needless snapshot after a restart', () => {
    const bench = leading((it) => void it.history(1, 2));
    const follower = bench.scripted(1).dial(3).info(1);
    expect(follower.expect(PacketType.LEADERINFO).zxid).toBe(zxidOf(2, 0));
    expect(bench.epochOnDisk('acceptedEpoch')).toBe(2);
    expect(bench.epochOnDisk('currentEpoch')).toBe(1);
    follower.ackEpoch(1, zxidOf(1, 2));
    expect(follower.expect(PacketType.DIFF).zxid).toBe(zxidOf(1, 2));
  });

  test('a follower that leaves before its ACKEPOCH no longer counts, and the epoch does not become current', () => {
    const bench = leading();
    const follower = bench.scripted(1).dial(3).info(0);
    expect(follower.expect(PacketType.LEADERINFO).zxid).toBe(zxidOf(1, 0));
    follower.hangUp();
    bench.until(() => bench.ended !== null, 'it gives up');
    expect(bench.ended?.kind).toBe('epochNotAgreed');
    expect(bench.epochOnDisk('acceptedEpoch')).toBe(1);
    expect(bench.epochOnDisk('currentEpoch')).toBe(0);
  });

  test('the epoch does not become current if a follower never sends its ACKEPOCH', () => {
    const bench = leading();
    bench.scripted(1).dial(3).info(0).expect(PacketType.LEADERINFO);
    bench.until(() => bench.ended !== null, 'it gives up');
    expect(bench.ended?.kind).toBe('epochNotAgreed');
    expect(bench.epochOnDisk('acceptedEpoch')).toBe(1);
    expect(bench.epochOnDisk('currentEpoch')).toBe(0);
  });

  test('an epoch that a follower had accepted counts, even if that follower leaves before there is a quorum', () => {
    const bench = new RoleBench({ sid: 5, participants: 5 }).boot().lead();
    const gone = bench.scripted(1).dial(5).info(8).expectSilence(50);
    gone.hangUp();
    bench.simulation.time.runFor(50);
    const follower = bench.scripted(2).dial(5).info(3);
    expect(follower.expect(PacketType.LEADERINFO).zxid).toBe(zxidOf(9, 0));
  });

  test('a quorum of followers is not enough until the leader’s own disk writes complete', () => {
    const bench = leading();
    const { disk } = bench.machine;
    const followers = [1, 2].map((sid) => bench.scripted(sid).dial(3));
    bench.simulation.time.runFor(20);
    disk.stall();
    for (const follower of followers) follower.info(0).expectSilence(100);
    disk.release();
    for (const follower of followers) follower.expect(PacketType.LEADERINFO);
    disk.stall();
    for (const follower of followers) {
      follower.ackEpoch(0, zxidOf(0, 0)).expect(PacketType.DIFF);
      follower.expect(PacketType.NEWLEADER);
      follower.send(PacketType.ACK, zxidOf(1, 0)).expectSilence(100);
    }
    expect(bench.peer.serving).toBeNull();
    expect(bench.epochOnDisk('currentEpoch')).toBe(0);
    disk.release();
    for (const follower of followers) follower.expect(PacketType.UPTODATE);
    expect(bench.epochOnDisk('currentEpoch')).toBe(1);
  });

  test('a leader far behind its followers’ epochs leads the epoch after theirs', () => {
    const bench = leading();
    const follower = bench.scripted(1).dial(3).info(20);
    expect(follower.expect(PacketType.LEADERINFO).zxid).toBe(zxidOf(21, 0));
    follower.ackEpoch(0, zxidOf(0, 0)).expect(PacketType.DIFF);
    expect(follower.expect(PacketType.NEWLEADER).zxid).toBe(zxidOf(21, 0));
    follower.send(PacketType.ACK, zxidOf(21, 0)).expect(PacketType.UPTODATE);
    expect(bench.epochOnDisk('currentEpoch')).toBe(21);
    expect(bench.peer.serving?.lastProcessedZxid).toBe(zxidOf(21, 0));
  });

  test('an ACKEPOCH of -1 does not count', () => {
    const bench = leading();
    const follower = bench.scripted(1).dial(3).info(0);
    follower.expect(PacketType.LEADERINFO);
    follower.ackEpoch(-1, zxidOf(0, 0)).expectSilence(300);
    bench.until(() => bench.ended !== null, 'it gives up');
    expect(bench.ended?.kind).toBe('epochNotAgreed');
  });

  test('a server that may have lost its disk does not count', () => {
    const bench = leading();
    const follower = bench.scripted(1).dial(3).info(0);
    follower.expect(PacketType.LEADERINFO);
    follower.ackEpoch(0, asZxid(-1n)).expectSilence(300);
  });

  test('the leader disconnects a follower with more history', () => {
    const bench = leading();
    const follower = bench.scripted(1).dial(3).info(0);
    follower.expect(PacketType.LEADERINFO);
    follower.ackEpoch(0, zxidOf(0, 5)).expectClosed();
    const [dropped] = bench.eventsOf('learnerDropped');
    expect(dropped?.reason).toContain('more history');
  });

  test('the leader gives up without a quorum after initLimit ticks', () => {
    const bench = leading();
    bench.until(() => bench.ended !== null, 'it gives up');
    expect(bench.simulation.time.nowMs).toBeGreaterThan(1_000);
    expect(bench.ended && causeText(bench.ended)).toContain('epochs of a quorum');
  });

  describe('leader.maxTimeToWaitForEpoch', () => {
    const voterLooks = (bench: RoleBench, sid: bigint): void => {
      bench.leader.reportLookingSid(asSid(sid), vote(Number(sid), 1n));
      bench.simulation.time.runFor(20);
    };

    test('ends the wait for epochs when a voter looks for a leader again after that time', () => {
      const bench = leading(() => {}, { maxTimeToWaitForEpochMs: 300 });
      bench.simulation.time.runFor(250);
      voterLooks(bench, 1n);
      expect(bench.ended).toBeNull();
      bench.simulation.time.runFor(100);
      voterLooks(bench, 1n);
      expect(bench.ended && causeText(bench.ended)).toContain('server 1 is LOOKING again');
    });

    test('does not end the wait for a non-voter', () => {
      const bench = leading(() => {}, { maxTimeToWaitForEpochMs: 300 });
      bench.simulation.time.runFor(350);
      voterLooks(bench, 4n);
      voterLooks(bench, 9n);
      expect(bench.ended).toBeNull();
    });

    test('does not end the wait once a quorum has reported its epochs', () => {
      const bench = leading(() => {}, { maxTimeToWaitForEpochMs: 300 });
      const follower = bench.scripted(1).dial(3).info(0);
      follower.expect(PacketType.LEADERINFO);
      bench.simulation.time.runFor(350);
      voterLooks(bench, 2n);
      expect(bench.ended).toBeNull();
    });

    test('is off by default', () => {
      const bench = leading();
      bench.simulation.time.runFor(900);
      voterLooks(bench, 1n);
      expect(bench.ended).toBeNull();
    });
  });

  test('the leader accepts an ACK of a proposal before the ACK of NEWLEADER (ZOOKEEPER-4685)', () => {
    const bench = leading();
    const follower = bench.scripted(1).dial(3).info(0);
    follower.expect(PacketType.LEADERINFO);
    follower.ackEpoch(0, zxidOf(0, 0)).expect(PacketType.DIFF);
    follower.expect(PacketType.NEWLEADER);
    follower.send(PacketType.ACK, zxidOf(0, 7)).expectSilence(50);
    expect(bench.peer.serving).toBeNull();
    follower.send(PacketType.ACK, zxidOf(1, 0)).expect(PacketType.UPTODATE);
  });

  test('NEWLEADER comes after the snapshot and the proposals forwarded meanwhile (ZOOKEEPER-3104, 3589)', () => {
    const bench = leading((it) => void it.history(1, 3), { forceSnapshotSync: true });
    const follower = bench.scripted(1).dial(3).info(1);
    follower.expect(PacketType.LEADERINFO);
    follower.ackEpoch(0, zxidOf(0, 0)).expect(PacketType.SNAP);
    bench.until(
      () => bench.sent.some(({ packetType }) => packetType === PacketType.NEWLEADER),
      'NEWLEADER is sent',
    );
    const types = bench.sent.map(({ packetType }) => packetType);
    expect(types.indexOf(PacketType.SNAP)).toBeLessThan(types.indexOf(PacketType.NEWLEADER));
    const snap = bench.sent.find(({ packetType }) => packetType === PacketType.SNAP);
    const newLeader = bench.sent.find(({ packetType }) => packetType === PacketType.NEWLEADER);
    // The tree is sent between the two packets.
    expect((newLeader?.offsetBytes ?? 0) - (snap?.offsetBytes ?? 0)).toBeGreaterThan(300);
  });

  test('the leader sends a long DIFF in slices, in order and before NEWLEADER, so that other events can run in between', () => {
    const bench = leading((it) => void it.history(1, 2_000), { commitLogCount: 3_000 });
    const late = bench.scripted(1).dial(3).info(1);
    late.expect(PacketType.LEADERINFO);
    late.ackEpoch(1, zxidOf(1, 1));
    const { time } = bench.simulation;
    let mostInOneEvent = 0;
    for (;;) {
      const before = bench.sent.length;
      if (before > 0 && bench.sent.at(-1)?.packetType === PacketType.NEWLEADER) break;
      time.step();
      mostInOneEvent = Math.max(mostInOneEvent, bench.sent.length - before);
    }
    expect(mostInOneEvent).toBeLessThan(1_100);
    const types = bench.sent.map(({ packetType }) => packetType);
    const first = types.indexOf(PacketType.DIFF);
    expect(types.slice(first + 1, -1)).toEqual(
      Array.from({ length: 1_999 }, () => [PacketType.PROPOSAL, PacketType.COMMIT]).flat(),
    );
    expect(late.expect(PacketType.DIFF).zxid).toBe(zxidOf(1, 2_000));
  });

  test.each([
    [
      'a first packet other than FOLLOWERINFO',
      (it: ScriptedServer) => it.send(PacketType.ACK, zxidOf(0, 0)),
    ],
    [
      'FOLLOWERINFO without a sid',
      (it: ScriptedServer) => it.send(PacketType.FOLLOWERINFO, zxidOf(0, 0)),
    ],
    [
      'a truncated FOLLOWERINFO',
      (it: ScriptedServer) => it.send(PacketType.FOLLOWERINFO, zxidOf(0, 0), new Uint8Array(3)),
    ],
    [
      'an HTTP request',
      (it: ScriptedServer) => it.sendBytes(new TextEncoder().encode('GET / HTTP/1.1\r\n\r\n')),
    ],
    [
      'a packet of 1 GB',
      (it: ScriptedServer) =>
        it.sendBytes(new Uint8Array([0, 0, 0, 11, 0, 0, 0, 0, 0, 0, 0, 0, 0x40, 0, 0, 0])),
    ],
  ])('%s closes only that connection', (_what, send) => {
    const bench = leading();
    const badPeer = bench.scripted(2).dial(3);
    bench.simulation.time.runFor(20);
    send(badPeer).expectClosed();
    expect(bench.ended).toBeNull();
    joined(bench, 1, 1);
  });
});

describe('broadcast', () => {
  test('the leader reports the last proposal that it sent an absent voter, even without an ACK', () => {
    const bench = leading();
    const staying = joined(bench, 1, 1);
    expect(bench.leader.listLastSent()).toEqual([{ voter: 2, zxid: zxidOf(1, 0) }]);
    const leaving = joined(bench, 2, 1, zxidOf(1, 0));
    write(staying, 77n).expect(PacketType.PROPOSAL);
    expect(bench.leader.listLastSent()).toEqual([]);
    leaving.hangUp();
    bench.simulation.time.runFor(50);
    write(staying, 78n).expect(PacketType.PROPOSAL);
    // A connection that ends before the synchronization carries no proposals.
    const returning = bench.scripted(2).dial(3).info(1);
    returning.expect(PacketType.LEADERINFO);
    returning.hangUp();
    bench.simulation.time.runFor(50);
    expect(bench.leader.listLastSent()).toEqual([{ voter: 2, zxid: zxidOf(1, 1) }]);
  });

  test('the leader proposes a write, commits it once a quorum has saved it, and applies it', () => {
    const bench = leading();
    const follower = joined(bench, 1, 1);
    write(follower, 77n);
    const proposal = follower.expect(PacketType.PROPOSAL);
    expect(proposal.zxid).toBe(zxidOf(1, 1));
    expect(decodeTxn(proposal.data ?? new Uint8Array()).header).toMatchObject({ clientId: 77n });
    follower.expectSilence(100);
    expect(bench.peer.db.tree.lastProcessedZxid).toBe(zxidOf(1, 0));
    follower.send(PacketType.ACK, zxidOf(1, 1));
    expect(follower.expect(PacketType.COMMIT).zxid).toBe(zxidOf(1, 1));
    expect(bench.peer.db.tree.lastProcessedZxid).toBe(zxidOf(1, 1));
  });

  test('an observer gets INFORM with the same bytes, and its ACK does not count', () => {
    const bench = leading();
    const follower = joined(bench, 1, 1);
    const observer = bench.scripted(4).dial(3).info(0, 'observer');
    observer.expect(PacketType.LEADERINFO);
    observer.ackEpoch(-1, zxidOf(1, 0)).expect(PacketType.DIFF);
    observer.expect(PacketType.NEWLEADER);
    observer.send(PacketType.ACK, zxidOf(1, 0)).expect(PacketType.UPTODATE);
    write(follower, 77n);
    const proposal = follower.expect(PacketType.PROPOSAL);
    observer.send(PacketType.ACK, zxidOf(1, 1)).expectSilence(50);
    follower.send(PacketType.ACK, zxidOf(1, 1));
    const inform = observer.expect(PacketType.INFORM);
    expect(inform.data).toEqual(proposal.data);
  });

  test('the leader commits proposals in their order, whatever the order of the ACKs', () => {
    const bench = leading();
    const follower = joined(bench, 1, 1);
    write(follower, 1n);
    write(follower, 2n);
    follower.expect(PacketType.PROPOSAL);
    follower.expect(PacketType.PROPOSAL);
    follower.send(PacketType.ACK, zxidOf(1, 2)).expectSilence(50);
    follower.send(PacketType.ACK, zxidOf(1, 1));
    expect(follower.expect(PacketType.COMMIT).zxid).toBe(zxidOf(1, 1));
    expect(follower.expect(PacketType.COMMIT).zxid).toBe(zxidOf(1, 2));
  });

  test('a follower that joins during a proposal gets it after its DIFF', () => {
    const bench = leading();
    const first = joined(bench, 1, 1);
    write(first, 1n);
    first.expect(PacketType.PROPOSAL);
    const second = bench.scripted(2).dial(3).info(1);
    second.expect(PacketType.LEADERINFO);
    second.ackEpoch(-1, zxidOf(1, 0)).expect(PacketType.DIFF);
    expect(second.expect(PacketType.PROPOSAL).zxid).toBe(zxidOf(1, 1));
    second.expect(PacketType.NEWLEADER);
    second.send(PacketType.ACK, zxidOf(1, 0)).expect(PacketType.UPTODATE);
    first.send(PacketType.ACK, zxidOf(1, 1)).expect(PacketType.COMMIT);
    expect(second.expect(PacketType.COMMIT).zxid).toBe(zxidOf(1, 1));
  });

  test('the leader delays commits after NEWLEADER until UPTODATE, because 3.8.0 fails on them (ZOOKEEPER-4394)', () => {
    const bench = leading();
    const first = joined(bench, 1, 1);
    write(first, 1n).expect(PacketType.PROPOSAL);
    const second = bench.scripted(2).dial(3).info(1);
    second.expect(PacketType.LEADERINFO);
    second.ackEpoch(-1, zxidOf(1, 0)).expect(PacketType.DIFF);
    second.expect(PacketType.PROPOSAL);
    second.expect(PacketType.NEWLEADER);
    first.send(PacketType.ACK, zxidOf(1, 1)).expect(PacketType.COMMIT);
    write(first, 2n).expect(PacketType.PROPOSAL);
    expect(second.expect(PacketType.PROPOSAL).zxid).toBe(zxidOf(1, 2));
    first.send(PacketType.ACK, zxidOf(1, 2)).expect(PacketType.COMMIT);
    second.expectSilence(20);
    second.send(PacketType.ACK, zxidOf(1, 0)).expect(PacketType.UPTODATE);
    expect(second.expect(PacketType.COMMIT).zxid).toBe(zxidOf(1, 1));
    expect(second.expect(PacketType.COMMIT).zxid).toBe(zxidOf(1, 2));
    write(first, 3n).expect(PacketType.PROPOSAL);
    second.expect(PacketType.PROPOSAL);
    first.send(PacketType.ACK, zxidOf(1, 3)).expect(PacketType.COMMIT);
    expect(second.expect(PacketType.COMMIT).zxid).toBe(zxidOf(1, 3));
  });

  test('the leader answers a SYNC at once, or after the last outstanding proposal', () => {
    const bench = leading();
    const follower = joined(bench, 1, 1);
    const sync = encodeForwardedRequest({
      sessionId: sessionId(7n),
      cxid: 3,
      type: OpCode.sync,
      payload: toBytes((writer) => writer.string('/')),
    });
    expect(follower.send(PacketType.REQUEST, asZxid(-1n), sync).expect(PacketType.SYNC).zxid).toBe(
      0n,
    );
    write(follower, 1n).expect(PacketType.PROPOSAL);
    follower.send(PacketType.REQUEST, asZxid(-1n), sync).expectSilence(50);
    follower.send(PacketType.ACK, zxidOf(1, 1)).expect(PacketType.COMMIT);
    follower.expect(PacketType.SYNC);
  });

  test('the leader’s REVALIDATE reply says whether the session is valid', () => {
    const bench = leading();
    const follower = joined(bench, 1, 1);
    write(follower, 5n).expect(PacketType.PROPOSAL);
    follower.send(PacketType.ACK, zxidOf(1, 1)).expect(PacketType.COMMIT);
    const ask = (id: bigint): Uint8Array | null =>
      follower
        .send(
          PacketType.REVALIDATE,
          asZxid(-1n),
          encodeRevalidate({ sessionId: sessionId(id), timeoutMs: 4_000 }),
        )
        .expect(PacketType.REVALIDATE).data;
    expect(ask(5n)).toEqual(new Uint8Array([0, 0, 0, 0, 0, 0, 0, 5, 1]));
    expect(ask(6n)).toEqual(new Uint8Array([0, 0, 0, 0, 0, 0, 0, 6, 0]));
  });

  test('the leader pings twice a tick with the last proposed zxid', () => {
    const bench = leading();
    const follower = joined(bench, 1, 1);
    const startMs = bench.simulation.time.nowMs;
    expect(follower.expect(PacketType.PING).zxid).toBe(zxidOf(1, 0));
    follower.expect(PacketType.PING);
    expect(bench.simulation.time.nowMs - startMs).toBeLessThan(120);
  });

  test('the leader steps down when a quorum is silent for syncLimit ticks, and reports the synced servers', () => {
    const bench = leading();
    joined(bench, 1, 1);
    bench.until(() => bench.ended !== null, 'it steps down');
    expect(bench.ended).toMatchObject({ kind: 'steppedDown', synced: [3n], voterCount: 3 });
  });

  test('the leader steps down when its followers disconnect', () => {
    const bench = leading();
    joined(bench, 1, 1).hangUp();
    const startMs = bench.simulation.time.nowMs;
    bench.until(() => bench.ended !== null, 'it steps down');
    expect(bench.simulation.time.nowMs - startMs).toBeLessThan(250);
  });

  test('the leader drops a learner that does not acknowledge a proposal for syncLimit ticks', () => {
    const bench = leading();
    const slow = joined(bench, 1, 1);
    const follower = bench.scripted(2).dial(3).info(1);
    follower.expect(PacketType.LEADERINFO);
    follower.ackEpoch(-1, zxidOf(1, 0)).expect(PacketType.DIFF);
    follower.expect(PacketType.NEWLEADER);
    follower.send(PacketType.ACK, zxidOf(1, 0)).expect(PacketType.UPTODATE);
    write(slow, 1n).expect(PacketType.PROPOSAL);
    follower.expect(PacketType.PROPOSAL);
    follower.send(PacketType.ACK, zxidOf(1, 1));
    for (let answered = 0; answered < 20 && slow.closedBecause === null; answered++) {
      slow.send(PacketType.PING, zxidOf(1, 1), new Uint8Array(0));
      follower.send(PacketType.PING, zxidOf(1, 1), new Uint8Array(0));
      bench.simulation.time.runFor(50);
    }
    slow.expectClosed();
    expect(bench.eventsOf('learnerDropped')[0]?.reason).toContain('did not acknowledge a proposal');
    expect(bench.ended).toBeNull();
  });

  test('the leader never uses the last counter of an epoch, and forces an election instead (ZOOKEEPER-1277)', () => {
    const bench = leading(() => {}, { initialZxidCounter: 0xfffffffdn });
    const follower = joined(bench, 1, 1);
    write(follower, 1n);
    expect(follower.expect(PacketType.PROPOSAL).zxid).toBe(zxidOf(1, 0xfffffffe));
    follower.send(PacketType.ACK, zxidOf(1, 0xfffffffe)).expect(PacketType.COMMIT);
    write(follower, 2n);
    bench.until(() => bench.ended !== null, 'it steps down');
    expect(bench.ended).toEqual({ kind: 'counterExhausted', zxid: zxidOf(1, 0xffffffff) });
    follower.expectSilence(50);
  });

  test('a leader that shuts down closes its learners gracefully and leaves nothing running', () => {
    const bench = leading();
    const follower = joined(bench, 1, 1);
    write(follower, 1n).expect(PacketType.PROPOSAL);
    bench.stop();
    expect(follower.expectClosed()).toBe('ended');
    bench.simulation.time.runFor(3_000);
    expect(bench.ended).toBeNull();
    expect(bench.eventsOf('committed')).toEqual([]);
  });
});

describe('a voter changes its vote while its leader still waits for epochs', () => {
  /** Server 2 was elected by servers 1, 2 and 3. */
  const elected = (): RoleBench => new RoleBench({ sid: 2 }).boot().lead();

  test('the leader gives up immediately if the remaining votes are not a quorum', () => {
    const bench = elected();
    bench.leader.reportLookingSid(asSid(1), vote(3, 1n));
    bench.simulation.time.runFor(1);
    expect(bench.ended).toBeNull();
    bench.leader.reportLookingSid(asSid(3), vote(3, 2n));
    bench.until(() => bench.ended !== null, 'the leader gives up');
    expect(bench.ended && causeText(bench.ended)).toBe(
      'epochNotAgreed: server 3 votes for server 3 after all, so this server no longer has a quorum',
    );
    bench.stop();
  });

  test('a vote that is no better, or from an earlier round, changes nothing', () => {
    const bench = elected();
    for (const from of [1, 3]) {
      bench.leader.reportLookingSid(asSid(from), vote(1, 2n));
      bench.leader.reportLookingSid(asSid(from), vote(2, 1n));
      bench.leader.reportLookingSid(asSid(from), vote(3, 0n));
    }
    bench.simulation.time.runFor(1);
    expect(bench.ended).toBeNull();
    bench.stop();
  });
});

describe('with stepDownEarly, a new leader', () => {
  /** Server 3 was elected by all three, and has lost server 2. */
  function elected(stepDownEarly = true): RoleBench {
    const bench = new RoleBench({ sid: 3, config: { stepDownEarly } }).boot().lead();
    bench.leader.reportDisconnectedSid(asSid(2));
    return bench;
  }
  const hasSteppedDown = (bench: RoleBench): boolean => {
    bench.simulation.time.runFor(20);
    return bench.ended !== null;
  };

  test.each<[string, (bench: RoleBench) => void]>([
    ['disconnects', ({ leader }) => leader.reportDisconnectedSid(asSid(1))],
    ['votes in a later round', ({ leader }) => leader.reportLookingSid(asSid(1), vote(3, 2n))],
  ])('steps down when its last supporter %s, and otherwise waits', (_, lose) => {
    const [early, patient] = [elected(), elected(false)];
    expect(hasSteppedDown(early)).toBe(false);
    for (const bench of [early, patient]) lose(bench);
    expect([early, patient].map(hasSteppedDown)).toEqual([true, false]);
  });

  test('ignores the stale votes of a supporter', () => {
    const bench = elected();
    bench.leader.reportLookingSid(asSid(1), vote(1, 0n));
    bench.leader.reportLookingSid(asSid(1), vote(1, 1n));
    expect(hasSteppedDown(bench)).toBe(false);
  });

  test('counts on a voter that supports it late', () => {
    const bench = elected();
    bench.leader.reportLookingSid(asSid(2), vote(3, 1n));
    bench.leader.reportDisconnectedSid(asSid(1));
    expect(hasSteppedDown(bench)).toBe(false);
  });

  test('counts on a connected follower until its quorum connection closes', () => {
    const bench = elected();
    const follower = bench.scripted(1).dial(3).info(0);
    follower.expect(PacketType.LEADERINFO);
    bench.leader.reportDisconnectedSid(asSid(1));
    expect(hasSteppedDown(bench)).toBe(false);
    bench.simulation.network.reset('server-1', 'server-3');
    expect(hasSteppedDown(bench)).toBe(true);
  });

  test('steps down at once if its supporters disconnected before the election ended', () => {
    const bench = new RoleBench({ sid: 3, config: { stepDownEarly: true } }).boot();
    bench.peer.connectedToPeer = () => false;
    expect(hasSteppedDown(bench.lead())).toBe(true);
  });
});
