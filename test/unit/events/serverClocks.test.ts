/** How another tab's times are converted when wall clocks are set back and tabs reopen. */

import { describe, expect, it } from 'vitest';
import type { ProbeRecord } from '../../../src/core/ports/probe.ts';
import { sid } from '../../../src/core/wire/ids.ts';
import { isDeparture } from '../../../src/events/model/timeline/departures.ts';
import { ServerClocks } from '../../../src/events/recording/clocks/serverClocks.ts';
import { deliver, readTabFilm } from './replay/tabFilms.ts';

function viewOfServer1() {
  const clocks = new ServerClocks(1);
  const read = (server: number, sequence: number, timeMs: number, lagMs = 0): ProbeRecord => {
    const event = { topic: 'peer', type: 'warning', message: '' } as const;
    const record = { sid: sid(server), sequence, timeMs, wallTimeMs: timeMs + lagMs, event };
    clocks.read(record);
    return record;
  };
  const timeOf = (record: ProbeRecord) => record.timeMs + clocks.offsetMsOf(record);
  return { clocks, read, timeOf };
}

describe.each([5_000, 3_600_000])('setting the wall clock back by %i ms', (backMs) => {
  const film = readTabFilm('survivor');
  const timesOf = (records: readonly ProbeRecord[]) =>
    deliver({ ...film, records }).entries.map(({ atMs }) => Math.round(atMs));

  it.each([[[1]], [[3]], [[1, 2, 3]]])(
    'moves no event, on the machine of servers %j',
    (servers) => {
      const stepped = film.records.map((record) =>
        servers.includes(Number(record.sid)) && record.timeMs > 3_500
          ? { ...record, wallTimeMs: record.wallTimeMs - backMs }
          : record,
      );
      expect(timesOf(stepped)).toEqual(timesOf(film.records));
    },
  );

  it('places tabs that open afterwards, on that machine and on another', () => {
    const { read, timeOf } = viewOfServer1();
    read(1, 1, 0);
    read(1, 2, 9_000, -backMs);
    expect([read(2, 1, 9_100 - backMs), read(3, 1, 9_100)].map(timeOf)).toEqual([9_100, 9_100]);
  });

  it('does not hide a later sleep', () => {
    const { read, timeOf } = viewOfServer1();
    for (const server of [1, 2]) read(server, 1, 0);
    for (const server of [1, 2]) read(server, 2, 1_000, -backMs);
    expect(timeOf(read(2, 3, 2_000, 60_000 - backMs))).toBe(62_000);
  });
});

it('corrects a reopened tab’s clock without moving its predecessor’s events', () => {
  const { clocks, read, timeOf } = viewOfServer1();
  const earlier = read(2, 50, 1_000);
  expect(timeOf(earlier)).toBe(1_000);
  for (const count of [1, 2, 3]) clocks.note(read(1, count, 9_000), read(2, count, 8_500));
  expect([earlier, read(2, 4, 8_600)].map(timeOf)).toEqual([1_000, 9_100]);
});

it.each([0, 90_000, -90_000])(
  'lists times of day in order if another machine’s clock is off by %i ms',
  (offMs) => {
    const film = readTabFilm('survivor');
    const records = film.records.map((record) =>
      record.sid === 3n
        ? { ...record, timeMs: record.timeMs + offMs, wallTimeMs: record.wallTimeMs + offMs }
        : record,
    );
    const timeline = deliver({ ...film, records });
    const main = timeline.explained.filter(
      ({ why, record }) => why?.weight === 'turn' || isDeparture(record.event),
    );
    const times = main.map(({ record }) => timeline.wallTimeOf(record));
    expect(times).toEqual(times.toSorted((one, other) => one - other));
    expect(times[0]).toBeCloseTo(main[0]?.record.wallTimeMs ?? NaN, -1);
  },
);

it('keeps the time of day of what happened before, during and after the viewer’s sleep', () => {
  const { clocks, read, timeOf } = viewOfServer1();
  const records = [read(1, 1, 0), read(2, 1, 500), read(1, 2, 1_000, 60_000), read(2, 2, 30_000)];
  expect(records.map((record) => timeOf(record) + (clocks.ownLagMsAt(record) ?? NaN))).toEqual([
    0, 500, 61_000, 30_000,
  ]);
});
