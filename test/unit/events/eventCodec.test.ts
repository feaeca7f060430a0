import * as fc from 'fast-check';
import { beforeAll, describe, expect, it } from 'vitest';
import { recordFromJson, recordToJson } from '../../../src/events/recording/codecs/eventCodec.ts';
import { InvalidJsonError } from '../../../src/core/wire/fieldCodec.ts';
import { narrate } from '../../../src/events/narration/sentences/narrator.ts';
import type { ProbeRecord } from '../../../src/core/ports/probe.ts';
import { sessionId, sid, zxid } from '../../../src/core/wire/ids.ts';
import { recordFailover } from './simulatedEvents.ts';

let eventLog: readonly ProbeRecord[] = [];
beforeAll(async () => {
  eventLog = await recordFailover();
});

const throughText = (record: ProbeRecord): ProbeRecord =>
  recordFromJson(JSON.parse(JSON.stringify(recordToJson(record))));

/** Servers shorten payloads before they send them. */
function asRecorded(record: ProbeRecord): ProbeRecord {
  const { event } = record;
  if (event.topic !== 'packet' || event.data === null) return record;
  return { ...record, event: { ...event, data: Uint8Array.from(event.data.subarray(0, 256)) } };
}

const readOrBad = (json: unknown): 'read' | 'bad' => {
  try {
    recordFromJson(json);
    return 'read';
  } catch (error) {
    if (error instanceof InvalidJsonError) return 'bad';
    throw error;
  }
};

describe('a probe record as text', () => {
  it('is the same after reading, for every event in an ensemble', () => {
    expect(new Set(eventLog.map(({ event }) => event.topic)).size).toBeGreaterThan(7);
    for (const record of eventLog) expect(throughText(record)).toEqual(asRecorded(record));
  });

  it('can come from an older build, which says less about an ended session', () => {
    const event = {
      topic: 'session',
      type: 'closed',
      sessionId: sessionId(7n),
      ephemerals: ['/a'],
    };
    const record = { sid: sid(1), timeMs: 1, wallTimeMs: 1, sequence: 1, event } as ProbeRecord;
    expect(throughText(record)).toEqual(record);
    expect(narrate(record)?.text).toContain('which ended');
  });

  it('keeps a vote for nobody, which has the lowest possible number', () => {
    const nobody = sid(-(2n ** 63n));
    const vote = { leader: nobody, zxid: zxid(-(2n ** 63n)), peerEpoch: eventLog[0]?.sid } as never;
    const record: ProbeRecord = {
      sid: sid(4),
      timeMs: 1.5,
      wallTimeMs: 2,
      sequence: 3,
      event: { topic: 'election', type: 'roundStarted', round: 9n, vote },
    };
    expect(throughText(record)).toEqual(record);
  });

  it('names the full length of a shortened payload', () => {
    const packet: ProbeRecord = {
      sid: sid(1),
      timeMs: 0,
      wallTimeMs: 0,
      sequence: 1,
      event: {
        topic: 'packet',
        type: 'sent',
        connection: 1,
        peer: sid(2),
        offsetBytes: 0,
        packetType: 2,
        zxid: zxid(1n),
        data: new Uint8Array(1000),
        dataBytes: 1000,
      },
    };
    expect(throughText(packet).event).toMatchObject({ dataBytes: 1000, data: { length: 256 } });
  });

  it('is refused if it is any other JSON', async () => {
    await fc.assert(fc.property(fc.jsonValue(), (json) => readOrBad(json) === 'bad'));
  });

  it('is read or refused, but never crashes the reader, if one value is wrong or missing', async () => {
    const texts = eventLog.filter((_, index) => index % 7 === 0).map(recordToJson);
    await fc.assert(
      fc.property(
        fc.constantFrom(...texts),
        fc.nat(),
        fc.oneof(fc.jsonValue(), fc.constant(undefined)),
        (json, at, value) => {
          readOrBad(withOneChanged(json, at, value));
        },
      ),
      { numRuns: 2_000 },
    );
  });

  it('drops unknown properties', () => {
    const json = recordToJson(eventLog[0] as ProbeRecord) as { event: object };
    const read = recordFromJson({
      ...json,
      extra: 1,
      event: { ...json.event, __proto__: 1, more: 2 },
    });
    expect(read).toEqual(eventLog[0]);
  });
});

/** A copy of a JSON tree with one value replaced. */
function withOneChanged(json: unknown, at: number, value: unknown): unknown {
  const places: (readonly string[])[] = [];
  const walk = (inner: unknown, path: readonly string[]): void => {
    places.push(path);
    if (typeof inner !== 'object' || inner === null) return;
    for (const [name, child] of Object.entries(inner)) walk(child, [...path, name]);
  };
  walk(json, []);
  const path = places[at % places.length] ?? [];
  const put = (inner: unknown, rest: readonly string[]): unknown => {
    const [name, ...deeper] = rest;
    if (name === undefined) return value;
    const copy = (Array.isArray(inner) ? [...inner] : { ...(inner as object) }) as Record<
      string,
      unknown
    >;
    copy[name] = put(copy[name], deeper);
    return copy;
  };
  return put(json, path);
}

describe('a command in an event', () => {
  const read = (event: object): ProbeRecord =>
    recordFromJson({
      sid: '0',
      timeMs: 0,
      wallTimeMs: 0,
      sequence: 0,
      event: { topic: 'room', type: 'deed', ...event },
    });

  it.each([
    ['partition 1 | 2 3', { verb: 'partition', groups: [[1], [2, 3]] }],
    ['freeze "Alice B"', { verb: 'freezeClient', client: 'Alice B' }],
    ['expire -72057594037927936', { verb: 'expire', client: '-72057594037927936' }],
  ])('is parsed if an older version wrote only its text: %s', (command, parsed) => {
    const record = read({ command });
    expect(record.event).toEqual({ topic: 'room', type: 'deed', command, parsed });
    expect(recordToJson(record)).toMatchObject({ event: { command, parsed } });
    expect(throughText(record)).toEqual(record);
  });

  it('comes from its text, whatever else the JSON says', () => {
    const { event } = read({ command: 'heal', parsed: { verb: 'partition', groups: 5 } });
    expect(event).toEqual({
      topic: 'room',
      type: 'deed',
      command: 'heal',
      parsed: { verb: 'heal' },
    });
  });

  it('keeps only its text if this version does not know the verb', () => {
    const record = read({ command: 'melt 3', parsed: { verb: 'melt' } });
    expect(record.event).toEqual({ topic: 'room', type: 'deed', command: 'melt 3' });
    expect(narrate(record)?.text).toBe('You ran “melt 3”.');
  });
});
