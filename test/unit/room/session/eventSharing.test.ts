import { describe, expect, it } from 'vitest';
import { EventSharing } from '../../../../src/room/session/eventSharing.ts';
import type { ProbeEvent, ProbeRecord, ProbeTopic } from '../../../../src/core/ports/probe.ts';
import type { EventBatch } from '../../../../src/room/membership/admin.ts';
import { sid } from '../../../../src/core/wire/ids.ts';
import { ViewerFilter } from '../../../../src/events/recording/index.ts';
import { applied } from './appliedEvent.ts';
import { createSharingParts, type SharingParts } from './sharingParts.ts';
import { unpackEvents } from '../../../../src/room/session/packedEvents.ts';

/** Pages that share their events over links. The test can fill or cut those links. */
class Pages {
  readonly pages: Page[] = [];
  nowMs = 0;

  add(number: number, parts: Partial<SharingParts> = {}): Page {
    const page = new Page(this, number, { ...createSharingParts(), ...parts });
    this.pages.push(page);
    return page;
  }

  deliver(from: Page, to: string, text: string): boolean {
    const page = this.pages.find(({ tab }) => tab === to);
    if (page === undefined || page.full.has(from.tab)) return false;
    if (page.lost === null) page.sharing.received(from.tab, from.sid, text);
    else page.lost.push(text);
    return true;
  }
}

class Page {
  readonly tab: string;
  readonly sharing: EventSharing;
  readonly full = new Set<string>();
  /** While this is a list, messages to this page end there, and their senders do not know. */
  lost: string[] | null = null;
  readonly closed: string[] = [];
  readonly heard: EventBatch[] = [];
  watched: readonly ProbeTopic[] = [];
  /** The number of events per second that the server is asked for, among those that come with every write. */
  perSecondCount = 0;
  readonly sid: number;
  #sequence = 0;

  constructor(pages: Pages, sid: number, parts: SharingParts) {
    this.sid = sid;
    this.tab = `tab ${sid}`;
    this.sharing = new EventSharing({
      ...parts,
      sid,
      clock: { now: () => pages.nowMs, wallTime: () => pages.nowMs },
      links: {
        linked: () =>
          new Map(pages.pages.filter((page) => page !== this).map((page) => [page.tab, page.sid])),
        isSameBrowser: () => true,
        isServer: () => true,
        sendEvents: (to, text) => pages.deliver(this, to, text),
        closeEvents: (from) => this.closed.push(from),
      },
      viewerFilter: () => new ViewerFilter([]),
      watch: (topics, perSecondCount) => {
        this.watched = topics;
        this.perSecondCount = perSecondCount;
      },
    });
    this.sharing.listen((batch) => this.heard.push(batch));
  }

  happens(...events: readonly ProbeEvent[]): void {
    this.sharing.own(
      events.map((event) => this.record(event)),
      0,
    );
  }

  record(event: ProbeEvent): ProbeRecord {
    return { sid: sid(this.sid), timeMs: 1, wallTimeMs: 1, sequence: ++this.#sequence, event };
  }

  warningsOf(other: Page): string[] {
    return this.heard
      .filter((batch) => Number(batch.sid) === other.sid)
      .flatMap(({ records }) => records)
      .flatMap(({ event }) =>
        event.topic === 'peer' && event.type === 'warning' ? [event.message] : [],
      );
  }

  missedOf(other: Page): number {
    return this.heard
      .filter((batch) => Number(batch.sid) === other.sid)
      .reduce((sum, batch) => sum + batch.missedCount, 0);
  }
}

const warning = (message: string): ProbeEvent => ({ topic: 'peer', type: 'warning', message });
function two(): { pages: Pages; first: Page; second: Page } {
  const pages = new Pages();
  const first = pages.add(1);
  const second = pages.add(2);
  return { pages, first, second };
}

describe('tabs that share their events', () => {
  it('pack events to less than half', () => {
    const { first, second } = two();
    const sendTen = (): string => {
      second.lost = [];
      const times = { timeMs: 1_798_627_159_370.8, wallTimeMs: 1_798_627_159_370 };
      const records = Array.from({ length: 10 }, () => ({
        ...first.record(warning('')),
        ...times,
      }));
      first.sharing.own(records, 0);
      return second.lost.join('');
    };
    const packed = sendTen();
    const plain = unpackEvents(packed);
    expect(JSON.parse(plain).records).toHaveLength(10);
    expect(packed.length).toBeGreaterThan(0);
    expect(packed.length).toBeLessThan(plain.length / 2);
  });

  it('unpack any text and time exactly', () => {
    const { first, second } = two();
    const text = '~\u0000\u0004\n,"sequence":0000000 $& 🦓';
    const records = [1_798_627_199_999.9, 1_798_627_200_000, 3].map((timeMs) => ({
      ...first.record(warning(text)),
      timeMs,
    }));
    first.sharing.own(records, 0);
    expect(second.heard.flatMap((batch) => batch.records)).toEqual(records);
  });

  it('pass the earlier faults on to a new tab', () => {
    const pages = new Pages();
    const history: ProbeRecord[] = [];
    const first = pages.add(1, { faultEvents: { history, nowMs: 7, adopt: () => {} } });
    history.push(first.record({ topic: 'room', type: 'deed', command: '', faults: [] }));
    const adopted: unknown[] = [];
    const second = pages.add(2, {
      faultEvents: { history: [], nowMs: 0, adopt: (...all) => adopted.push(all) },
    });
    first.sharing.linkUp(second.tab, 2);
    expect(adopted).toEqual([[history, 7]]);
  });

  it('receive every rare event, including earlier ones', () => {
    const pages = new Pages();
    const first = pages.add(1);
    first.happens(warning('early'));
    const second = pages.add(2);
    first.sharing.linkUp(second.tab, second.sid);
    first.happens(warning('late'));
    expect(second.warningsOf(first)).toEqual(['early', 'late']);
    expect(first.warningsOf(first)).toEqual(['early', 'late']);
  });

  it('keep one total of consecutive missed events for views that open later', () => {
    const page = new Pages().add(1);
    page.happens(warning('before'));
    for (let count = 0; count < 10_000; count++) page.sharing.own([], 2);
    page.happens(warning('after'));
    const kept: EventBatch[] = [];
    page.sharing.listen((batch) => kept.push(batch));
    expect(kept.length).toBe(2);
    expect(kept).toMatchObject([
      { missedCount: 0, records: [{ event: warning('before') }] },
      { missedCount: 20_000, records: [{ event: warning('after') }] },
    ]);
  });

  it('receive each event once, even if their link is renewed', () => {
    const { first, second } = two();
    first.happens(warning('one'));
    second.sharing.linkUp(first.tab, first.sid);
    first.sharing.linkUp(second.tab, second.sid);
    first.happens(warning('two'));
    expect(second.warningsOf(first)).toEqual(['one', 'two']);
  });

  it('request the events of each write only while somebody watches', () => {
    const { first, second } = two();
    first.happens(applied(1));
    second.sharing.watch(['txn'], 2_000);
    expect(first.watched).toEqual(['txn']);
    first.happens(applied(2));
    const txns = second.heard
      .flatMap(({ records }) => records)
      .filter(({ event }) => event.topic === 'txn');
    expect(txns.map(({ event }) => event)).toEqual([applied(2)]);
    second.sharing.watch([], 2_000);
    expect(first.watched).toEqual([]);
  });

  it('request what a film needs even while nobody watches', () => {
    const { first, second } = two();
    second.sharing.watchAlways(['packet']);
    second.sharing.watch(['txn'], 400);
    second.sharing.watch([], 0);
    expect(first.watched).toEqual(['packet']);
    expect(first.perSecondCount).toBe(2_000);
  });

  it('request only as many per second as the fastest reader can take', () => {
    const { first, second, pages } = two();
    const third = pages.add(3);
    expect(first.perSecondCount).toBe(0);
    second.sharing.watch(['txn'], 400);
    first.sharing.watch(['txn'], 200);
    expect(first.perSecondCount).toBe(400);
    third.sharing.watch(['txn'], 1_000_000);
    expect(first.perSecondCount).toBe(2_000);
    third.sharing.watch([], 2_000);
    second.sharing.tabGone(first.tab);
    first.sharing.tabGone(second.tab);
    expect(first.perSecondCount).toBe(200);
  });

  it.each([
    [3, 0],
    [450, 50],
  ])(
    'resume where they were cut off, %i events later, and count %i as lost',
    (count, lostCount) => {
      const { first, second } = two();
      first.happens(warning('before'));
      second.sharing.tabGone(first.tab);
      first.sharing.tabGone(second.tab);
      const meanwhile = Array.from({ length: count }, (_, index) => `${index}`);
      first.happens(...meanwhile.map(warning));
      expect(second.warningsOf(first)).toEqual(['before']);
      second.sharing.linkUp(first.tab, first.sid);
      expect(second.warningsOf(first)).toEqual(['before', ...meanwhile.slice(lostCount)]);
      expect(second.missedOf(first)).toBe(lostCount);
    },
  );

  it('keep the events of a server that has gone', () => {
    const { first, second } = two();
    first.happens(warning('last words'));
    second.sharing.tabGone(first.tab);
    const later: EventBatch[] = [];
    second.sharing.listen((batch) => later.push(batch));
    expect(later.flatMap(({ records }) => records).map(({ event }) => event)).toContainEqual(
      warning('last words'),
    );
  });

  it('drop the events of writes that do not fit and say how many, and send rare ones later', () => {
    const { first, second } = two();
    second.sharing.watch(['txn'], 2_000);
    second.full.add(first.tab);
    first.happens(applied(1), warning('one'), applied(2));
    first.happens(warning('two'));
    second.full.clear();
    first.happens(warning('three'));
    expect(second.warningsOf(first)).toEqual(['one', 'two', 'three']);
    expect(second.missedOf(first)).toBe(2);
  });

  it('send the last 400 rare events after a long break, and say how many came before', () => {
    const { first, second } = two();
    second.sharing.linkUp(first.tab, first.sid);
    const texts = Array.from({ length: 450 }, (_, index) => `warning ${index}`);
    second.full.add(first.tab);
    for (const text of texts) first.happens(warning(text));
    second.full.clear();
    second.sharing.linkUp(first.tab, first.sid);
    expect(second.warningsOf(first)).toEqual(texts.slice(50));
    expect(second.missedOf(first)).toBe(50);
  });

  it('receive what was lost with an old link, even if newer events come first on the new one', () => {
    const { first, second } = two();
    second.sharing.watch(['txn'], 2_000);
    first.happens(warning('looks'));
    second.lost = [];
    first.happens(warning('leads'));
    second.lost = null;
    first.happens(warning('has a new link'), applied(1));
    first.sharing.linkUp(second.tab, second.sid);
    expect(second.warningsOf(first)).toEqual(['looks', 'leads', 'has a new link']);
    expect(second.missedOf(first)).toBe(1);
  });

  it('ask for lost events once a second until they come', () => {
    const { first, second, pages } = two();
    second.sharing.linkUp(first.tab, first.sid);
    second.lost = [];
    first.happens(warning('one'));
    second.lost = null;
    first.lost = [];
    for (const text of ['two', 'three']) first.happens(warning(text));
    expect(first.lost).toHaveLength(1);
    first.lost = null;
    pages.nowMs += 1_000;
    first.happens(warning('four'));
    expect(second.warningsOf(first)).toEqual(['one', 'two', 'three', 'four']);
  });

  it('reduce a flood by whole transactions, the same ones on every server, and count the rest', () => {
    const { first, second, pages } = two();
    const third = pages.add(3);
    third.sharing.watch(['txn'], 2_000);
    const flood = Array.from({ length: 3_000 }, (_, index) => applied(index));
    for (const page of [first, second]) page.happens(...flood, warning('after the flood'));
    const heardOf = (page: Page) =>
      third.heard
        .filter((batch) => Number(batch.sid) === page.sid)
        .flatMap(({ records }) => records)
        .flatMap(({ event }) => (event.topic === 'txn' ? [event.zxid] : []));
    expect(heardOf(first)).toEqual(heardOf(second));
    expect(heardOf(first).length).toBeLessThan(2_000);
    first.happens(warning('done'));
    expect(heardOf(first).length + third.missedOf(first)).toBe(3_000);
    expect(third.warningsOf(first)).toEqual(['after the flood', 'done']);
  });
});

describe('a page that sends invalid events', () => {
  const record = (from: number, event: unknown): string =>
    JSON.stringify({
      missed: 0,
      records: [{ sid: String(from), timeMs: 1, wallTimeMs: 1, sequence: 1, event }],
    });
  const bad: Readonly<Record<string, string>> = {
    'no JSON': '{',
    'a number': '7',
    'no message there is': '{"hello":1}',
    'a record of no topic': record(1, { topic: 'toString', type: 'constructor' }),
    'a record with a wrong field': record(1, { topic: 'peer', type: 'warning', message: 3 }),
    "another server's record": record(2, { topic: 'peer', type: 'warning', message: 'x' }),
    'a negative count': '{"missed":-1,"records":[]}',
    'events after a negative number': '{"missed":0,"after":-1,"records":[]}',
    'a wish without a place to begin': '{"want":["txn"],"answer":true}',
  };

  it.each(Object.entries(bad))('is ignored from then on: %s', (_name, text) => {
    const { first, second } = two();
    second.sharing.received(first.tab, first.sid, text);
    expect(second.closed).toEqual([first.tab]);
    first.happens(warning('too late'));
    expect(second.warningsOf(first)).toEqual([]);
    second.happens(warning('kept to itself'));
    expect(first.warningsOf(second)).toEqual([]);
  });

  it('is ignored from then on if it sends too much', () => {
    const { first, second } = two();
    const text = `{"missed":0,"records":[],"padding":"${'x'.repeat(60_000)}"}`;
    for (let sent = 0; sent < 40; sent++) second.sharing.received(first.tab, first.sid, text);
    expect(second.closed).toEqual([first.tab]);
  });
});
