/** Which live messages the cluster view animates, and when. */

import { describe, expect, it } from 'vitest';
import { sid, zxid } from '../../../../../src/core/wire/ids.ts';
import type { MessageRow } from '../../../../../src/events/model/timeline/rows.ts';
import { Flights, steppedFraction } from '../../../../../src/ui/views/cluster/flights.ts';

const row = (id: number, atMs = id): MessageRow => ({
  type: 'message',
  id,
  atMs,
  kind: 'ack',
  from: 1,
  to: 2,
  key: '',
  sent: null,
  received: null,
  sentMs: null,
  receivedMs: null,
});
const rows = Array.from({ length: 3_000 }, (_, index) => row(index));

describe('messages in flight', () => {
  const ALLOWANCE = { flightCount: 40, beatMs: 100, flightStepMs: 0 };

  it('are all drawn while they are few, each for its whole flight', () => {
    const flights = new Flights();
    expect(flights.advance([row(1), row(2)], 0, 0, ALLOWANCE)).toHaveLength(2);
    expect(flights.advance([], 0, 599, ALLOWANCE)).toHaveLength(2);
    // The other was sent a millisecond later.
    expect(flights.advance([], 0, 600, ALLOWANCE)).toHaveLength(1);
    expect(flights.advance([], 0, 601, ALLOWANCE)).toHaveLength(0);
    expect(flights.counts).toEqual({ shownCount: 2, allCount: 2 });
  });

  it('include pings only shortly after other messages, so that an idle room is still', () => {
    const flights = new Flights();
    const ping: MessageRow = { ...row(2), kind: 'ping' };
    flights.advance([row(1)], 0, 0, ALLOWANCE);
    expect(flights.advance([ping], 0, 2_000, ALLOWANCE)).toHaveLength(1);
    expect(flights.advance([ping], 0, 4_000, ALLOWANCE)).toEqual([]);
    expect(flights.counts.allCount).toBe(0);
  });

  it('are sampled evenly when there are many, and the rest are counted', () => {
    const flights = new Flights();
    const beat = (number: number) => {
      const fresh = rows.slice(400 * number, 400 * (number + 1));
      return flights.advance(fresh, 100, 100 * number, ALLOWANCE);
    };
    const first = beat(0);
    expect(first).toHaveLength(7);
    expect(first.at(-1)?.row.id).toBeGreaterThan(300);
    expect(flights.counts).toEqual({ shownCount: 7, allCount: 500 });
    for (let number = 1; number < 6; number++) beat(number);
    expect(beat(6).length).toBeLessThanOrEqual(40);
    expect(flights.counts.allCount).toBe(3_500);
    flights.advance([], 0, 2_000, ALLOWANCE);
    expect(flights.counts).toEqual({ shownCount: 0, allCount: 0 });
  });

  it('never exceed the allowed number', () => {
    const flights = new Flights();
    flights.advance(rows.slice(0, 40), 0, 0, ALLOWANCE);
    const fewer = { flightCount: 5, beatMs: 250, flightStepMs: 100 };
    expect(flights.advance([row(90)], 0, 100, fewer)).toHaveLength(40);
    expect(flights.advance(rows.slice(100, 200), 0, 900, fewer)).toHaveLength(3);
    expect(flights.counts).toEqual({ shownCount: 43, allCount: 141 });
  });

  it('include an election among many other messages, even on a busy machine', () => {
    const flights = new Flights();
    const busy = { flightCount: 5, beatMs: 400, flightStepMs: 400 };
    flights.advance(rows.slice(0, 5), 0, 0, busy);
    const vote: MessageRow = { ...row(50), kind: 'vote' };
    const drawn = flights.advance(
      [...rows.slice(40, 50), vote, ...rows.slice(51, 60)],
      0,
      400,
      busy,
    );
    expect(drawn.map(({ row: { id } }) => id)).toContain(50);
  });

  it('leave one after another, in the order they were sent, before the next ones come', () => {
    const flights = new Flights();
    const drawn = flights.advance([row(1, 50), row(2, 20), row(3, 900)], 0, 1_000, ALLOWANCE);
    expect(drawn.map(({ startMs }) => startMs)).toEqual([1_030, 1_000, 1_100]);
  });

  it('move in a few steps when they are redrawn only together with the rest', () => {
    const flights = new Flights();
    const beats = { flightCount: 5, beatMs: 200, flightStepMs: 200 };
    const placesAt = (nowMs: number, sent = [row(1)].slice(1)) =>
      flights.advance(sent, 0, nowMs, beats).map((flight) => steppedFraction(flight, nowMs));
    // Beats arrive slightly late.
    const places = [placesAt(0, [row(1)]), placesAt(210), placesAt(417)].flat();
    expect(places).toHaveLength(3);
    expect(places).toEqual([...places].sort());
    expect(places[0]).toBeGreaterThan(0);
    expect(places[2]).toBeLessThan(1);
    expect(placesAt(630)).toEqual([]);
  });

  it('leave after their cause has arrived: no commit before the first ACK', () => {
    const message = (
      id: number,
      kind: MessageRow['kind'],
      from: number,
      to: number,
    ): MessageRow => {
      const event = { topic: 'packet', type: 'sent', connection: 1, peer: sid(to) } as const;
      const packet = {
        ...event,
        offsetBytes: 0,
        packetType: 0,
        zxid: zxid(7n),
        data: null,
        dataBytes: 0,
      };
      const sent = { sid: sid(from), timeMs: id, wallTimeMs: id, sequence: id, event: packet };
      return { ...row(id), kind, from, to, sent, sentMs: id, receivedMs: id + 0.5 };
    };
    const write = [
      message(1, 'proposal', 3, 1),
      message(2, 'proposal', 3, 2),
      message(3, 'ack', 1, 3),
      message(4, 'commit', 3, 1),
      message(5, 'commit', 3, 2),
    ];
    const drawn = new Flights().advance(write, 0, 0, ALLOWANCE);
    const startOf = (id: number): number =>
      drawn.find((each) => each.row.id === id)?.startMs ?? NaN;
    expect(startOf(3)).toBeGreaterThanOrEqual(startOf(1) + 600);
    expect(startOf(4)).toBeGreaterThanOrEqual(startOf(3) + 600);
    expect(startOf(5)).toBe(startOf(4));
  });

  it('have no stepped position when they move by animation', () => {
    const [flight] = new Flights().advance([row(1)], 0, 0, ALLOWANCE);
    expect(flight && steppedFraction(flight, 100)).toBeNull();
  });
});
