import { expect, it } from 'vitest';
import type { RoomEvent } from '../../../src/core/ports/probe.ts';
import { sid } from '../../../src/core/wire/ids.ts';
import { formatFilmRecord, readFilm } from '../../../src/events/recording/film/film.ts';
import { findOpening } from '../../../src/events/narration/sentences/filmOpening.ts';
import { Timeline } from '../../../src/events/model/timeline/timeline.ts';

const command = (text: string): RoomEvent => ({ topic: 'room', type: 'deed', command: text });
const note = { topic: 'room', type: 'note', text: 'A note.', failed: false } as const;
const [START, FAILURE] = [
  { ...note, isStart: true },
  { ...note, failed: true },
];
const FAILPOINT = { ...note, text: 'At the failpoint.', failpoint: 'beforeCommit' };

/** The events are of server 1, one each millisecond. */
function openingOf(...events: readonly RoomEvent[]) {
  const lines = events.map((event, timeMs) =>
    formatFilmRecord({ sid: sid(1), timeMs, wallTimeMs: 0, sequence: 0, event }),
  );
  return findOpening(readFilm(lines.join('\n')));
}

it('a failed test opens at its last fault, and not at a repair', () => {
  expect(openingOf(command('freeze 2'), command('crash 3'), command('start 3'), FAILURE)).toEqual({
    startMs: 0,
    atMs: 1,
    fault: 'Server 3 crashes.',
  });
});

it('a crash at a failpoint is named after it, but a later fault is not', () => {
  const crash = [FAILPOINT, command('crash 1')];
  expect(openingOf(...crash, FAILURE)).toMatchObject({ atMs: 1, fault: 'At the failpoint.' });
  expect(openingOf(...crash, command('crash 2'), FAILURE).fault).toBe('Server 2 crashes.');
});

it('the faults of earlier tests in a shared room do not count', () => {
  expect(openingOf(command('crash 3'), START, note, FAILURE)).toEqual({
    startMs: 1,
    atMs: 3,
    fault: null,
  });
});

it('a film without a failure opens at its end', () => {
  expect(openingOf(command('crash 3'), note, note)).toMatchObject({ atMs: 2, fault: null });
});

it('a fault has happened at the opening, even if another event has the same time', () => {
  const closed = { topic: 'room', type: 'presence', peer: sid(2), state: 'closed' } as const;
  const lines = [note, closed, FAILURE].map((event, index) =>
    formatFilmRecord({ sid: sid(1), timeMs: index < 2 ? 5 : 9, wallTimeMs: 0, sequence: 0, event }),
  );
  const film = { ...readFilm(lines.join('\n')), self: 1 };
  const timeline = new Timeline(film);
  timeline.add({ sid: sid(0), records: film.records, missedCount: 0 });
  const { atMs } = findOpening(film, timeline.entries);
  const shown = timeline.entries.filter((entry) => entry.atMs <= atMs);
  expect(shown.map(({ record }) => record.event.type)).toEqual(['note', 'presence']);
});
