import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { UNRESOLVED_EVENT_COUNT } from '../../../../src/inspect/runs/timedCommand.ts';
import { LabHost } from '../../../../src/extras/lab/labHost.ts';
import type { LabRecord, LabReply } from '../../../../src/extras/lab/labMessages.ts';
import type { RunPosition } from '../../../../src/extras/lab/playback.ts';
import type { Run } from '../../../../src/inspect/runs/run.ts';
import { PacketType } from '../../../../src/core/wire/quorumPackets.ts';

const RUN: Run = {
  setup: {
    participantCount: 3,
    observerCount: 0,
    seed: 7,
    pace: 'quick',
    withoutRule: null,
  },
  commands: [{ timeMs: 0, eventCount: 0, command: 'start 1 2 3' }],
};

/** A host whose slices the test runs one by one, with everything that it reports. */
function startHost() {
  const slices: (() => void)[] = [];
  const replies: LabReply[] = [];
  let records: LabRecord[] = [];
  const host = new LabHost(
    (reply) => {
      replies.push(reply);
      if (reply.type === 'events') records.push(...reply.records);
      if (reply.type === 'started')
        records = records.filter((each) => isBefore(each, reply.position));
    },
    (task) => slices.push(task),
  );
  const isIdle = (): boolean => slices.length === 0;
  const slice = (): void => slices.shift()?.();
  const finish = (): void => {
    while (!isIdle()) slice();
  };
  return { host, replies, slice, finish, isIdle, records: () => records };
}

const isBefore = (record: LabRecord, position: RunPosition): boolean =>
  record.eventCount <= position.eventCount && record.commandCount <= position.commandCount;

/** The events, without details of how they were delivered. */
const eventLog = (records: readonly LabRecord[]) =>
  records.map(({ sid, timeMs, eventCount, commandCount, event }) =>
    [sid, timeMs, eventCount, commandCount, event.topic, event.type].join(' '),
  );

describe('LabHost', () => {
  it('reports the same events, however many requests it takes to get there', async () => {
    const whole = startHost();
    whole.host.handle({ type: 'open', id: 1, run: RUN, untilMs: 2_000 });
    whole.finish();
    await fc.assert(
      fc.property(fc.array(fc.double({ min: 0, max: 2_000, noNaN: true })), (stops) => {
        const part = startHost();
        part.host.handle({ type: 'open', id: 1, run: RUN, untilMs: 0 });
        for (const untilMs of [...stops, 2_000]) {
          part.host.handle({ type: 'playUntil', untilMs });
          part.finish();
        }
        expect(eventLog(part.records())).toEqual(eventLog(whole.records()));
      }),
      { numRuns: 20, seed: 1 },
    );
  });

  it('reports the first events at once, and a long seek in few messages', () => {
    const { host, replies, slice, finish } = startHost();
    host.handle({ type: 'open', id: 1, run: RUN, untilMs: 600_000 });
    slice();
    const batches = () => replies.flatMap((reply) => (reply.type === 'events' ? reply : []));
    expect(batches().map(({ records }) => records.length > 0)).toEqual([true]);
    finish();
    expect(batches().at(-1)?.position.timeMs).toBe(600_000);
    const eventCount = batches().reduce((sum, { eventTimes }) => sum + eventTimes.length, 0);
    expect(eventCount).toBeGreaterThan(50_000);
    expect(batches().length).toBeLessThan(20);
  });

  it('leaves out old pings during a long seek, and nothing else', () => {
    const [short, long] = [startHost(), startHost()];
    short.host.handle({ type: 'open', id: 1, run: RUN, untilMs: 0 });
    for (let untilMs = 0; untilMs <= 300_000; untilMs += 60_000) {
      short.host.handle({ type: 'playUntil', untilMs });
      short.finish();
    }
    long.host.handle({ type: 'open', id: 1, run: RUN, untilMs: 300_000 });
    long.finish();
    const reported = new Set(eventLog(long.records()));
    const missing = short.records().filter((record) => !reported.has(eventLog([record])[0] ?? ''));
    const pings = missing.filter(
      ({ event }) =>
        event.type === 'pingCheck' ||
        (event.topic === 'packet' && event.packetType === PacketType.PING),
    );
    expect(missing.length).toBeGreaterThan(10_000);
    expect(pings).toEqual(missing);
    expect(missing.at(-1)?.timeMs).toBeLessThan(180_010);
    const ends = long
      .records()
      .filter(({ event }) => event.topic === 'packet' && event.packetType === PacketType.PING)
      .filter(({ timeMs }) => timeMs < 299_990);
    const received = ends.filter(({ event }) => event.type === 'received');
    expect(received.length).toBeGreaterThan(1_000);
    expect(Math.abs(ends.length - 2 * received.length)).toBeLessThan(5);
  });

  it('sends only the bytes of each packet, not the whole buffer behind them', () => {
    const { host, finish, records } = startHost();
    host.handle({ type: 'open', id: 1, run: RUN, untilMs: 2_000 });
    finish();
    const payloads = records().flatMap(({ event }) =>
      event.topic === 'packet' && event.data !== null ? event.data : [],
    );
    expect(payloads).not.toEqual([]);
    for (const data of payloads) expect(data.buffer.byteLength).toBe(data.length);
  });

  it('runs a command at any moment, with the same result as the run’s text', () => {
    const { host, finish, replies, records } = startHost();
    host.handle({ type: 'open', id: 1, run: RUN, untilMs: 500 });
    finish();
    const at = records()[80];
    if (at === undefined) throw new Error('too few events were reported');
    const position = { eventCount: at.eventCount, commandCount: 1, timeMs: at.timeMs };
    host.handle({ type: 'execute', id: 2, position, command: 'crash 3', aheadMs: 1_000 });
    finish();
    const began = replies.findLast((reply) => reply.type === 'started');
    expect(began).toMatchObject({ id: 2, position });
    expect(began?.run.commands.at(-1)).toEqual({
      timeMs: at.timeMs,
      eventCount: at.eventCount,
      command: 'crash 3',
    });

    const again = startHost();
    again.host.handle({
      type: 'open',
      id: 1,
      run: began?.run ?? RUN,
      untilMs: at.timeMs + 1_000,
    });
    again.finish();
    expect(eventLog(again.records())).toEqual(eventLog(records()));
  });

  it('drops an old request for a new one, and keeps its run when a command fails', () => {
    const { host, slice, finish, replies } = startHost();
    host.handle({ type: 'open', id: 1, run: RUN, untilMs: 60_000 });
    slice();
    host.handle({ type: 'open', id: 2, run: RUN, untilMs: 100 });
    finish();
    const last = replies.at(-1);
    expect(last).toMatchObject({ type: 'events', position: { timeMs: 100 } });
    const position = { eventCount: 50, commandCount: 1, timeMs: 1 };
    host.handle({ type: 'execute', id: 3, position, command: 'read alice /a', aheadMs: 100 });
    finish();
    expect(replies.findLast((reply) => reply.type === 'refused')).toEqual({
      type: 'refused',
      id: 3,
      message: 'there is no client "alice" yet.',
    });
    host.handle({ type: 'playUntil', untilMs: 200 });
    finish();
    expect(replies.at(-1)).toMatchObject({ position: { timeMs: 200, commandCount: 1 } });
  });

  it('finds the exact moments in a run that gives only times', () => {
    const { host, finish, replies } = startHost();
    const written = (command: string): Run => ({
      ...RUN,
      commands: [...RUN.commands, { timeMs: 50, eventCount: UNRESOLVED_EVENT_COUNT, command }],
    });
    host.handle({ type: 'open', id: 1, run: written('crash 3'), untilMs: 100 });
    finish();
    const began = replies.find((reply) => reply.type === 'started');
    expect(began?.run.commands.at(-1)?.eventCount).toBeLessThan(1_000);
    host.handle({ type: 'open', id: 2, run: written('read alice /a'), untilMs: 100 });
    finish();
    const refused = { type: 'refused', id: 2, message: 'there is no client "alice" yet.' };
    expect(replies).toContainEqual(refused);
  });
});
