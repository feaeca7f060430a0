import { describe, expect, it } from 'vitest';
import { BatchingProbe } from '../../../../src/room/session/batchingProbe.ts';
import type { Clock } from '../../../../src/core/ports/clock.ts';
import type { ProbeEvent } from '../../../../src/core/ports/probe.ts';
import { sid, zxid } from '../../../../src/core/wire/ids.ts';
import { PacketType } from '../../../../src/core/wire/quorumPackets.ts';
import { applied } from './appliedEvent.ts';

/** A probe that sends its batches when the test says so. */
class Sink {
  nowMs = 0;
  reportedCount = 0;
  missedCount = 0;
  #emittedCount = 0;
  readonly probe: BatchingProbe;

  constructor() {
    const clock: Clock = {
      now: () => this.nowMs,
      wallTime: () => this.nowMs,
      after: () => ({ cancel: () => undefined }),
      soon: () => ({ cancel: () => undefined }),
    };
    this.probe = new BatchingProbe(sid(1), clock, (records, missedCount) => {
      this.reportedCount += records.length;
      this.missedCount += missedCount;
    });
  }

  /** Commits that many transactions, evenly over a second. Returns how many of them were sent. */
  second(count: number): number {
    const before = this.reportedCount;
    for (let index = 0; index < count; index++) {
      this.probe.emit(applied(++this.#emittedCount));
      this.nowMs += 1_000 / count;
    }
    this.probe.flush();
    return this.reportedCount - before;
  }
}

describe('during a flood of events, a Worker', () => {
  it('sends about as many as the page requested, and counts the rest', () => {
    const sink = new Sink();
    sink.probe.watch(['txn'], 200);
    const count = sink.second(2_000) + sink.second(2_000);
    expect(count).toBeGreaterThan(100);
    expect(count).toBeLessThanOrEqual(500);
    sink.probe.emit({ topic: 'peer', type: 'warning', message: 'done' });
    sink.probe.flush();
    expect(sink.reportedCount - 1 + sink.missedCount).toBe(4_000);
  });

  it('sends all of them if the page requested enough', () => {
    const sink = new Sink();
    sink.probe.watch(['txn'], 20_000);
    expect(sink.second(2_000)).toBe(2_000);
  });

  it('sends more as soon as the page requests more', () => {
    const sink = new Sink();
    sink.probe.watch(['txn'], 200);
    const before = sink.second(2_000);
    sink.probe.watch(['txn'], 20_000);
    expect(sink.second(2_000)).toBe(2_000);
    sink.probe.watch(['txn'], 200);
    expect(sink.second(2_000)).toBeLessThan(2 * before);
  });

  it('always sends the packets that start an epoch, and others only on request', () => {
    const sink = new Sink();
    const packet = (packetType: number, number: bigint): ProbeEvent => ({
      topic: 'packet',
      type: 'sent',
      connection: 1,
      peer: sid(2),
      offsetBytes: 0,
      packetType,
      zxid: zxid((1n << 32n) + number),
      data: null,
      dataBytes: 0,
    });
    const report = (): number => {
      const before = sink.reportedCount;
      expect(sink.probe.watches('packet')).toBe(true);
      sink.probe.emit(packet(PacketType.NEWLEADER, 0n));
      sink.probe.emit(packet(PacketType.ACK, 0n));
      sink.probe.emit(packet(PacketType.PROPOSAL, 1n));
      sink.probe.emit(packet(PacketType.ACK, 1n));
      sink.probe.flush();
      return sink.reportedCount - before;
    };
    expect(report()).toBe(2);
    sink.probe.watch(['packet'], 1_000);
    expect(report()).toBe(4);
    // Events that nobody requested do not count as missing.
    expect(sink.missedCount).toBe(0);
  });
});
