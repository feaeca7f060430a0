/** Records what happens in an ensemble, and reads the recording. */

import { describe, expect, test } from 'vitest';
import { readFilm } from '../../../../src/events/recording/film/film.ts';
import { FilmRecorder } from '../../../../src/events/recording/film/filmRecorder.ts';
import type { ProbeEvent, ProbeRecord } from '../../../../src/core/ports/probe.ts';
import { sessionId, sid, zxid } from '../../../../src/core/wire/ids.ts';
import { PacketType } from '../../../../src/core/wire/quorumPackets.ts';

const record = (timeMs: number, event: ProbeEvent, of = 1): ProbeRecord => ({
  sid: sid(of),
  timeMs,
  wallTimeMs: timeMs,
  sequence: 1,
  event,
});
const note = (text: string, failed = false): ProbeEvent => ({
  topic: 'room',
  type: 'note',
  text,
  failed,
});
const acked = (counter: number): ProbeEvent => ({
  topic: 'txn',
  type: 'acked',
  zxid: zxid(BigInt(counter)),
  by: sid(1),
});
const packet = (packetType: number, data: Uint8Array): ProbeEvent => ({
  topic: 'packet',
  type: 'sent',
  connection: 1,
  peer: sid(2),
  offsetBytes: 0,
  packetType,
  zxid: zxid(1n),
  data,
  dataBytes: data.length,
});

const head = { title: 'keeps the lock', voterCount: 3, self: 2 };
const textOf = (recorder: FilmRecorder, share = 1): string =>
  [...recorder.lines(head, share)].join('\n');

describe('a film with named clients', () => {
  const expired = (id: bigint): ProbeEvent => ({
    topic: 'session',
    type: 'closed',
    sessionId: sessionId(id),
    expired: true,
    ephemerals: [],
  });
  const recorder = new FilmRecorder();
  for (const id of [-7n, 8n]) recorder.add(record(0, expired(id)));
  const namesIn = (lines: readonly string[]) =>
    readFilm(lines.join('\n')).records.map(({ clientName }) => clientName);

  test('has format 2, and names only those sessions', () => {
    const clientNames = new Map([[sessionId(-7n), '"a" <b>']]);
    const lines = [...recorder.lines({ ...head, clientNames })];
    expect(lines[0]).toMatch(/^\{"film":2,/);
    expect(namesIn(lines)).toEqual(['"a" <b>', undefined]);
  });

  test('has format 2 even if there are none', () => {
    const lines = [...recorder.lines(head)];
    expect(lines[0]).toMatch(/^\{"film":2,/);
    expect(namesIn(lines)).toEqual([undefined, undefined]);
  });

  test('opens in format 1, which has none', () => {
    const [, ...events] = recorder.lines(head);
    const header = '{"film":1,"title":"keeps the lock","voterCount":3,"self":2,"missedCount":0}';
    expect(readFilm([header, ...events].join('\n'))).toMatchObject(head);
    expect(namesIn([header, ...events])).toEqual([undefined, undefined]);
  });

  test('skips names that it cannot read', () => {
    const [, ...events] = recorder.lines(head);
    const header = '{"film":2,"clients":{"0xfffffffffffffff9":{},"x":"y","0x8":"b"}}';
    expect(namesIn([header, ...events])).toEqual([undefined, 'b']);
  });
});

describe('a film', () => {
  test('replays the events in their order, starting at 0', () => {
    const recorder = new FilmRecorder();
    recorder.add(record(5_010, note('the lock is taken', true), 2));
    recorder.add(record(5_000, note('first')));
    const film = readFilm(textOf(recorder));
    expect(film).toMatchObject({ ...head, missedCount: 0, unreadCount: 0 });
    expect(film.records.map(({ timeMs, event }) => [timeMs, event])).toEqual([
      [0, note('first')],
      [10, note('the lock is taken', true)],
    ]);
  });

  test.each([
    ['REQUEST', PacketType.REQUEST],
    ['PROPOSAL', PacketType.PROPOSAL],
    ['INFORM', PacketType.INFORM],
    ['unknown packet', 77],
  ])('contains no client data of a %s unless the test asks for it', (_name, packetType) => {
    const data = new TextEncoder().encode('a secret');
    const dataIn = (withData: boolean): unknown => {
      const recorder = new FilmRecorder(withData);
      recorder.add(record(1, packet(packetType, data)));
      const event = readFilm(textOf(recorder)).records[0]?.event;
      return event?.topic === 'packet' ? event.data : 'no packet';
    };
    expect(dataIn(false)).toBeNull();
    expect(dataIn(true)).toEqual(data);
  });

  test('keeps the newest events of a flood, and everything that the test did', () => {
    const recorder = new FilmRecorder();
    recorder.add(record(0, note('before')));
    for (let count = 1; count <= 200_000; count++) recorder.add(record(count, acked(count)));
    const { records, missedCount } = readFilm(textOf(recorder, 1 / 60));
    expect(records).toHaveLength(1_001);
    expect(missedCount).toBe(199_000);
    expect(records[0]?.event).toEqual(note('before'));
    expect(records.at(-1)?.timeMs).toBe(200_000);
  });

  test('skips and counts cut-off lines and lines of another build', () => {
    const recorder = new FilmRecorder();
    recorder.add(record(1, note('one')));
    const text = `${textOf(recorder)}\n{"sid":"1","timeMs":2,"event":{"topic":"moon"}}\n{"sid":"1","ti`;
    expect(readFilm(text)).toMatchObject({ unreadCount: 2, records: [{ event: note('one') }] });
  });

  test('may lack its first line, as after editing', () => {
    const recorder = new FilmRecorder();
    recorder.add(record(1, note('one')));
    const [, line = ''] = textOf(recorder).split('\n');
    expect(readFilm(`\uFEFF${line}\r\n\r\n`).records).toHaveLength(1);
  });

  test('gets a clear error if its format is newer or it has no events', () => {
    expect(() => readFilm('{"film":3}\n')).toThrow('This recording was made by a newer Tabkeeper');
    expect(() => readFilm('hello')).toThrow('no event');
  });
});
