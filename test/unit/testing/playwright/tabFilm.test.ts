/** One film from the reports of several tabs, each of which has also heard the others. */

import { expect, it } from 'vitest';
import type { ProbeEvent } from '../../../../src/core/ports/probe.ts';
import { sid } from '../../../../src/core/wire/ids.ts';
import { readFilm } from '../../../../src/events/recording/film/film.ts';
import { Timeline } from '../../../../src/events/model/timeline/timeline.ts';
import { TabFilm } from '../../../../src/testing/playwright/tabFilm.ts';
import { describeDeparture } from '../../../../src/events/narration/rows/departureText.ts';

const record = (server: number, timeMs: number, event: ProbeEvent) => ({
  sid: sid(server),
  timeMs,
  wallTimeMs: timeMs,
  sequence: 0,
  event,
});
const warning = (server: number, timeMs: number) =>
  record(server, timeMs, { topic: 'peer', type: 'warning', message: '' });

function filmOfTwoTabs(): TabFilm {
  const film = new TabFilm();
  for (const server of [1, 2]) film.setPresence(server, 'here', 0);
  return film;
}

const summarize = (film: TabFilm): string[] =>
  readFilm(film.text('', 3)).records.map(({ sid: server, event }) =>
    event.type === 'presence' ? `${event.peer} ${event.state}` : `${server} ${event.type}`,
  );

it('has each event once: of a tab, of another member, and a fault', () => {
  const film = filmOfTwoTabs();
  for (const tab of [1, 2]) {
    const reports = [
      warning(2, 1),
      warning(3, 2),
      record(tab, 3, { topic: 'room', type: 'deed', command: 'freeze 1', faults: [], by: 2 }),
      record(tab, 4, { topic: 'room', type: 'presence', peer: sid(3), state: 'closed' }),
    ];
    for (const report of reports) film.add(tab, tab === 1, report);
  }
  expect(summarize(film)).toEqual(['2 warning', '3 warning', '2 deed', '3 closed']);
});

it('a new narrator does not repeat the previous one', () => {
  const film = filmOfTwoTabs();
  film.add(1, true, warning(3, 1));
  film.add(2, true, warning(3, 1));
  film.add(2, true, warning(3, 2));
  expect(summarize(film)).toEqual(['3 warning', '3 warning']);
});

it('a tab goes after its last event, and stays when a late report says that it has gone', () => {
  const film = filmOfTwoTabs();
  film.add(2, false, warning(2, 10));
  film.setPresence(2, 'crashed', 5);
  film.setPresence(2, 'here', 20);
  film.add(
    1,
    true,
    record(1, 30, { topic: 'room', type: 'presence', peer: sid(2), state: 'crashed' }),
  );
  expect(summarize(film)).toEqual(['2 warning', '2 crashed', '2 here']);
});

it('counts the servers that remain while every tab closes', () => {
  const film = new TabFilm();
  for (const server of [1, 2, 3]) {
    film.setPresence(server, 'here', 0);
    const cause = { kind: 'started' } as const;
    film.add(
      server,
      server === 1,
      record(server, 1, { topic: 'peer', type: 'state', state: 'LOOKING', cause }),
    );
  }
  for (const server of [1, 2, 3]) film.setPresence(server, 'closed', 10 * server);
  const { records, membership, self } = readFilm(film.text('', 3));
  const timeline = new Timeline({ self, membership });
  timeline.add({ sid: sid(1), records, missedCount: 0 });
  const text = timeline.explained.map((each) => describeDeparture(timeline, each)?.detail).join();
  expect(text.match(/\d of 3/g)).toEqual(['2 of 3', '1 of 3', '0 of 3']);
});

it('a failpoint’s crash comes before the election, however late the room learns of it', () => {
  const film = filmOfTwoTabs();
  const note = {
    topic: 'room',
    type: 'note',
    text: '',
    failed: false,
    failpoint: 'afterAck',
  } as const;
  const parsed = { verb: 'crash', servers: [2] } as const;
  film.add(2, false, record(2, 1, note));
  film.add(1, true, warning(1, 2));
  film.add(
    1,
    true,
    record(1, 3, { topic: 'room', type: 'deed', command: 'crash 2', parsed, by: 2 }),
  );
  expect(summarize(film)).toEqual(['2 note', '2 deed', '1 warning']);
});
