import { describe, expect, test } from 'vitest';
import { parseQuorumVerifier } from '../../../../src/core/config/configText.ts';
import type { ProbeEvent } from '../../../../src/core/ports/probe.ts';
import { DiskHistory, SNAPSHOT_END } from '../../../../src/platform/sim/diskHistory.ts';
import {
  InvariantViolation,
  type ViolationListener,
} from '../../../../src/platform/sim/invariantChecks.ts';
import { Invariants } from '../../../../src/platform/sim/invariants.ts';
import { Simulation } from '../../../../src/platform/sim/simWorld.ts';
import { epoch, makeZxid, sessionId, sid, type Zxid, zxid } from '../../../../src/core/wire/ids.ts';
import { OpCode } from '../../../../src/core/wire/opCodes.ts';
import { PacketType } from '../../../../src/core/wire/quorumPackets.ts';

const at = (inEpoch: number, counter: number) => makeZxid(epoch(inEpoch), BigInt(counter));

/** Three stub servers whose events and disk writes the test produces. */
function stage(broken?: ViolationListener) {
  const simulation = new Simulation(1);
  const verifier = parseQuorumVerifier(
    ['server.1=a:1:2', 'server.2=b:1:2', 'server.3=c:1:2'].join('\n'),
  );
  const invariants = new Invariants(simulation, verifier, broken);
  const machines = [1, 2, 3].map((number) => {
    const machine = simulation.machine(`server-${number}`, sid(number));
    invariants.watch(machine);
    machine.boot();
    return machine;
  });
  const machine = (number: number) => {
    const found = machines[number - 1];
    if (found === undefined) throw new Error(`no server ${number}`);
    return found;
  };
  const emit = (number: number, event: ProbeEvent) => machine(number).world?.probe.emit(event);
  const proposed = new Set<bigint>();
  /** Server 1 leads every epoch, and proposes each missing transaction. */
  const propose = (entry: bigint): void => {
    if (proposed.has(entry)) return;
    const led = [...proposed].some((other) => other >> 32n === entry >> 32n);
    const supporters = [sid(1), sid(2)];
    if (!led)
      emit(1, { topic: 'zab', type: 'established', epoch: epoch(entry >> 32n), supporters });
    proposed.add(entry);
    emit(1, {
      topic: 'txn',
      type: 'proposed',
      zxid: zxid(entry),
      sessionId: sessionId(0n),
      txnType: OpCode.create,
    });
  };
  return {
    simulation,
    invariants,
    machine,
    emit,
    propose,
    /** Server `number` logs a transaction durably. */
    log: (number: number, entry: bigint, body = 7) => {
      propose(entry);
      const disk = machine(number).world?.disk;
      disk?.append('log.1', record(entry, body));
      disk?.flush(() => {});
      simulation.time.runFor(10);
    },
    write: (number: number, name: string, text: string) => {
      machine(number).world?.disk.replace(name, [new TextEncoder().encode(text)], () => {});
      simulation.time.runFor(10);
    },
    commit: (by: number, entry: bigint, supporters: readonly number[]) =>
      machine(by).world?.probe.emit({
        topic: 'txn',
        type: 'committed',
        zxid: zxid(entry),
        supporters: supporters.map(sid),
      }),
  };
}

/** A log record as ZooKeeper writes it. */
function record(entry: bigint, body: number): Uint8Array {
  const length = 33;
  const bytes = new Uint8Array(12 + length + 1);
  const view = new DataView(bytes.buffer);
  view.setBigInt64(0, BigInt(1000 + body));
  view.setInt32(8, length);
  view.setBigInt64(12 + 12, entry);
  bytes[12 + 32] = body;
  bytes[12 + length] = 0x42;
  return bytes;
}

const HEADER = new Uint8Array(16);
const WHOLE_SNAPSHOT = new TextDecoder().decode(SNAPSHOT_END);

describe('a new leader commits the transactions in its snapshot', () => {
  const loaded = (last: Zxid): ProbeEvent => ({
    topic: 'storage',
    type: 'loaded',
    snapshot: null,
    zxid: last,
    nodeCount: 1,
    replayedCount: 0,
    tookMs: 1,
  });
  const installed: ProbeEvent = {
    topic: 'storage',
    type: 'snapshotInstalled',
    file: 'snapshot.100000001',
    zxid: at(1, 1),
    sizeBytes: 6,
    superseded: [],
  };

  /** Server 1 has logged two uncommitted transactions. */
  function withTail() {
    const play = stage();
    play.machine(1).world?.disk.append('log.1', HEADER);
    for (const counter of [1, 2]) play.log(1, at(1, counter));
    return {
      ...play,
      sendFirstInSnapshot: (): void => {
        play.emit(1, {
          topic: 'zab',
          type: 'syncChosen',
          learner: sid(2),
          sync: 'SNAP',
          learnerZxid: zxid(0n),
          leaderZxid: at(1, 1),
          minCommittedLog: zxid(0n),
          maxCommittedLog: zxid(0n),
          proposalCount: 0,
          reason: 'it has to',
        });
        play.write(2, 'snapshot.100000001', WHOLE_SNAPSHOT);
      },
      committedBy: (leader: number): readonly Zxid[] => {
        expect(play.invariants.committed).toEqual([]);
        play.emit(leader, {
          topic: 'zab',
          type: 'established',
          epoch: epoch(3),
          supporters: [sid(leader), sid(3)],
        });
        return play.invariants.committed;
      },
    };
  }

  test.each([
    ['that it received', installed],
    ['even if it crashed before it reported the snapshot', loaded(at(1, 1))],
  ])('%s', (_, event) => {
    const { emit, sendFirstInSnapshot, committedBy } = withTail();
    sendFirstInSnapshot();
    emit(2, event);
    expect(committedBy(2)).toEqual([at(1, 1)]);
  });

  test('but not those that the sender logged after it', () => {
    const { emit, write, sendFirstInSnapshot, committedBy } = withTail();
    sendFirstInSnapshot();
    emit(2, installed);
    write(2, 'snapshot.200000000', WHOLE_SNAPSHOT);
    expect(committedBy(2)).toEqual([at(1, 1)]);
  });

  test('that it took of its own log', () => {
    const { invariants, write, committedBy } = withTail();
    invariants.mayHaveInSnapshot(sid(1));
    write(1, 'snapshot.100000002', WHOLE_SNAPSHOT);
    expect(committedBy(1)).toEqual([at(1, 1), at(1, 2)]);
  });

  test.each<[string, ProbeEvent]>([
    ['a truncation', { topic: 'storage', type: 'truncated', zxid: at(1, 1), removed: [] }],
    ['a restart', loaded(at(1, 1))],
  ])('but not those of an earlier one that was gone after %s', (_, event) => {
    const { invariants, emit, write, committedBy } = withTail();
    write(1, 'snapshot.0', WHOLE_SNAPSHOT);
    invariants.mayHaveInSnapshot(sid(1));
    emit(1, event);
    write(1, 'snapshot.200000000', WHOLE_SNAPSHOT);
    expect(committedBy(1)).toEqual([at(1, 1)]);
  });
});

test('a leader that is established late need not have the commits of a later epoch', () => {
  const { machine, emit, log, commit } = stage();
  for (const number of [1, 2]) {
    machine(number).world?.disk.append('log.1', HEADER);
    log(number, at(2, 1));
  }
  commit(1, at(2, 1), [1, 2]);
  const supporters = [sid(2), sid(3)];
  expect(() =>
    emit(3, { topic: 'zab', type: 'established', epoch: epoch(1), supporters }),
  ).not.toThrow();
});

test('a log truncated to the start of an epoch ends with its last transaction', () => {
  const { machine, emit, log } = stage();
  machine(2).world?.disk.append('log.1', HEADER);
  log(2, at(1, 1));
  emit(2, { topic: 'storage', type: 'truncated', zxid: at(2, 0), removed: [] });
  const vote = { leader: sid(2), zxid: at(1, 1), peerEpoch: epoch(1) };
  expect(() => emit(2, { topic: 'election', type: 'roundStarted', round: 1n, vote })).not.toThrow();
});

test('a violation ends the run, or is reported to a listener while the run continues', () => {
  const commitTooEarly = ({ machine, log, commit }: ReturnType<typeof stage>): void => {
    machine(1).world?.disk.append('log.1', HEADER);
    log(1, at(1, 1));
    commit(1, at(1, 1), [1, 2]);
  };
  expect(() => commitTooEarly(stage())).toThrow(InvariantViolation);
  const reported: string[] = [];
  const lenient = stage(({ message }) => reported.push(message));
  commitTooEarly(lenient);
  expect(reported).toEqual([
    expect.stringContaining('only [1] have it on disk, which is not a quorum'),
  ]);
  expect(lenient.invariants.committed).toEqual([at(1, 1)]);
});

test('a truncated transaction no longer counts as saved, even after a crash during truncation', () => {
  const outcomes = new Set<boolean>();
  for (let seed = 1; seed <= 20; seed++) {
    const simulation = new Simulation(seed);
    const machine = simulation.machine('a', sid(1));
    const { disk } = machine.boot();
    const history = new DiskHistory(machine.disk);
    machine.disk.watch((change) => void history.update(change));
    disk.append('log.1', HEADER);
    disk.append('log.1', record(at(1, 1), 1));
    disk.flush(() => {});
    simulation.time.runFor(10);
    expect(history.holds(at(1, 1))).toBe(true);
    disk.truncate('log.1', HEADER.length, () => {});
    machine.crash('silent');
    const isThere = machine.disk.durable('log.1')?.length !== HEADER.length;
    expect(history.holds(at(1, 1))).toBe(isThere);
    outcomes.add(isThere);
  }
  expect(outcomes.size).toBe(2);
});

describe('the checker finds', () => {
  test('two leaders of one epoch', () => {
    const { emit } = stage();
    const established = {
      topic: 'zab',
      type: 'established',
      epoch: epoch(1),
      supporters: [sid(1), sid(2)],
    } as const;
    emit(1, established);
    expect(() => emit(2, established)).toThrow(InvariantViolation);
  });

  test('an acknowledgement before its transaction is durable', () => {
    const { simulation, machine, emit, log } = stage();
    machine(2).world?.disk.append('log.1', HEADER);
    const ack = (entry: bigint) =>
      ({
        topic: 'packet',
        type: 'sent',
        connection: 1,
        peer: sid(1),
        offsetBytes: 0,
        packetType: PacketType.ACK,
        zxid: zxid(entry),
        data: null,
        dataBytes: 0,
      }) as const;
    log(2, at(1, 1));
    emit(2, ack(at(1, 1)));
    machine(2).world?.disk.append('log.1', record(at(1, 2), 1));
    simulation.time.runFor(10);
    expect(() => emit(2, ack(at(1, 2)))).toThrow(/not on its disk/);
  });

  test('a commit that a quorum has not saved', () => {
    const { machine, log, commit } = stage();
    for (const number of [1, 2, 3]) machine(number).world?.disk.append('log.1', HEADER);
    log(1, at(1, 1));
    log(2, at(1, 1));
    commit(1, at(1, 1), [1, 2]);
    log(1, at(1, 2));
    expect(() => commit(1, at(1, 2), [1, 2])).toThrow(/only \[1\] have it on disk/);
  });

  test('a committed transaction that too many disks have lost', () => {
    const { simulation, invariants, machine, log, commit } = stage();
    for (const number of [1, 2]) {
      machine(number).world?.disk.append('log.1', HEADER);
      log(number, at(1, 1));
    }
    commit(1, at(1, 1), [1, 2]);
    invariants.checkCommittedDurable();
    machine(2).world?.disk.truncate('log.1', 16, () => {});
    expect(() => simulation.time.runFor(10)).toThrow(/only on the disks of \[1\]/);
    expect(() => invariants.checkCommittedDurable()).toThrow(/only on the disks of \[1\]/);
  });

  test('a new leader without a committed transaction', () => {
    const { machine, emit, log, commit } = stage();
    for (const number of [1, 2]) {
      machine(number).world?.disk.append('log.1', HEADER);
      log(number, at(1, 1));
    }
    commit(1, at(1, 1), [1, 2]);
    expect(() =>
      emit(3, { topic: 'zab', type: 'established', epoch: epoch(2), supporters: [] }),
    ).toThrow(/without the committed/);
  });

  test('different bytes under the same zxid', () => {
    const { machine, log } = stage();
    for (const number of [1, 2]) machine(number).world?.disk.append('log.1', HEADER);
    log(1, at(1, 1), 5);
    expect(() => log(2, at(1, 1), 6)).toThrow(/different bytes/);
  });

  test('epochs that decrease, and a current epoch above the accepted one', () => {
    const first = stage();
    first.write(1, 'acceptedEpoch', '4');
    expect(() => first.write(1, 'acceptedEpoch', '3')).toThrow(/goes back/);
    const second = stage();
    second.write(1, 'acceptedEpoch', '4');
    second.write(1, 'currentEpoch', '4');
    expect(() => second.write(1, 'currentEpoch', '5')).toThrow(/above acceptedEpoch/);
  });

  test('a currentEpoch written before its history', () => {
    const { emit, write } = stage();
    write(1, 'acceptedEpoch', '2');
    emit(1, {
      topic: 'zab',
      type: 'syncChosen',
      learner: sid(2),
      sync: 'DIFF',
      learnerZxid: zxid(0n),
      leaderZxid: at(1, 3),
      minCommittedLog: at(1, 1),
      maxCommittedLog: at(1, 3),
      proposalCount: 3,
      reason: 'test',
    });
    write(2, 'acceptedEpoch', '2');
    expect(() => write(2, 'currentEpoch', '2')).toThrow(/without 0x100000003 on disk/);
  });

  describe('when a server applies', () => {
    const applied = (counter: number) =>
      ({
        topic: 'txn',
        type: 'applied',
        zxid: at(1, counter),
        sessionId: sessionId(1n),
        txnType: OpCode.create,
        path: '/a',
      }) as const;

    test('transactions out of order', () => {
      const { emit, propose } = stage();
      for (const counter of [1, 2]) propose(at(1, counter));
      emit(1, applied(1));
      emit(1, applied(2));
      expect(() => emit(1, applied(2))).toThrow(/applies/);
    });

    test('a transaction that no leader proposed', () => {
      const { emit, propose } = stage();
      propose(at(1, 1));
      expect(() => emit(2, applied(2))).toThrow(/no leader has proposed/);
    });

    test('a transaction after skipping a committed one', () => {
      const { machine, emit, propose, log, commit } = stage();
      for (const number of [1, 2]) machine(number).world?.disk.append('log.1', HEADER);
      for (const counter of [1, 2, 3]) {
        log(1, at(1, counter));
        log(2, at(1, counter));
        commit(1, at(1, counter), [1, 2]);
      }
      propose(at(1, 4));
      emit(3, applied(1));
      expect(() => emit(3, applied(3))).toThrow(/skipped 0x100000002/);
    });
  });

  test('a leader that proposes before it has applied all committed transactions', () => {
    const { machine, propose, log, commit } = stage();
    for (const number of [1, 2]) machine(number).world?.disk.append('log.1', HEADER);
    log(1, at(1, 1));
    log(2, at(1, 1));
    commit(1, at(1, 1), [1, 2]);
    expect(() => propose(at(2, 1))).toThrow(/without having applied the committed 0x100000001/);
  });

  describe('an epoch', () => {
    const supporters = [sid(1), sid(2)];

    test('derived from the epochs of less than a quorum', () => {
      const { emit } = stage();
      const proposed = { topic: 'zab', type: 'epochProposed', epoch: epoch(3) } as const;
      emit(1, { ...proposed, supporters });
      expect(() => emit(1, { ...proposed, supporters: [sid(1)] })).toThrow(/not a quorum/);
    });

    test('that a quorum has not saved when it counts as accepted', () => {
      const { emit, write } = stage();
      const acked = { topic: 'zab', type: 'epochAcked', epoch: epoch(3), supporters } as const;
      write(1, 'acceptedEpoch', '3');
      write(2, 'acceptedEpoch', '2');
      expect(() => emit(1, acked)).toThrow(/only \[1\] have it on disk/);
    });

    test('that a quorum accepts for two servers', () => {
      const { emit, write } = stage();
      const acked = { topic: 'zab', type: 'epochAcked', epoch: epoch(3), supporters } as const;
      for (const number of [1, 2]) write(number, 'acceptedEpoch', '3');
      emit(1, acked);
      expect(() => emit(2, acked)).toThrow(/epoch 3 is accepted for 2 after 1/);
    });

    test('whose leader was established by less than a quorum', () => {
      const { emit } = stage();
      const established = { topic: 'zab', type: 'established', epoch: epoch(3) } as const;
      expect(() => emit(1, { ...established, supporters: [sid(1)] })).toThrow(/not a quorum/);
    });
  });

  test('a tree that differs from its leader’s', () => {
    const { emit } = stage();
    expect(() =>
      emit(2, {
        topic: 'storage',
        type: 'digestMismatch',
        zxid: at(1, 4),
        expected: 1n,
        actual: 2n,
      }),
    ).toThrow(/different tree/);
  });

  test('a write answered before its commit', () => {
    const { emit } = stage();
    expect(() =>
      emit(1, {
        topic: 'request',
        type: 'replied',
        sessionId: sessionId(1n),
        connection: 1,
        xid: 1,
        op: OpCode.create,
        zxid: at(1, 1),
        errorCode: 0,
        tookMs: 1,
      }),
    ).toThrow(/answers a write/);
  });

  test('a connection closed because of an invalid message from a member', () => {
    const play = stage();
    const closed = {
      topic: 'connection',
      type: 'closed',
      connection: 1,
      port: 'quorum',
      peer: sid(2),
      reason: 'UPTODATE came before NEWLEADER',
    } as const;
    play.emit(1, { ...closed, by: 'us' });
    expect(() => play.emit(1, { ...closed, by: 'fault' })).toThrow(/received an invalid message/);
  });
});

test('the checker reads a disk as a restart would: complete records only, snapshots and epochs', () => {
  const simulation = new Simulation(3);
  const machine = simulation.machine('a', sid(1));
  const history = new DiskHistory(machine.disk);
  machine.disk.watch((change) => history.update(change));
  const disk = machine.boot().disk;
  disk.append('log.100000001', HEADER);
  disk.append('log.100000001', record(at(1, 1), 1));
  disk.append('log.100000001', record(at(1, 2), 1).slice(0, 30));
  disk.flush(() => {});
  disk.replace('snapshot.100000000', [SNAPSHOT_END], () => {});
  disk.replace('snapshot.100000001', [SNAPSHOT_END.subarray(1)], () => {});
  disk.replace('currentEpoch', [new TextEncoder().encode('12')], () => {});
  simulation.time.runFor(10);
  expect([...history.entries.keys()]).toEqual([at(1, 1)]);
  expect(history.lastZxid).toBe(at(1, 1));
  expect(history.snapshotZxid).toBe(at(1, 0));
  expect(history.currentEpoch).toBe(12n);
  disk.append('log.100000001', record(at(1, 2), 1).slice(30));
  disk.flush(() => {});
  simulation.time.runFor(10);
  expect(history.holds(at(1, 2))).toBe(true);
  disk.truncate('log.100000001', 16, () => {});
  simulation.time.runFor(10);
  expect(history.lastZxid).toBe(at(1, 0));
  expect(history.holds(at(1, 1))).toBe(false);
});
