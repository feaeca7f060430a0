/** A room for the tables of unusual elections and faults, and what one of its tabs shows in each view. */

import { expect, onTestFinished } from 'vitest';
import { ZooKeeper } from '../../../../src/client/zooKeeper.ts';
import { buildReplay } from '../../../../src/events/replay/buildReplay.ts';
import { findLandmarks } from '../../../../src/events/timeline/landmarks.ts';
import { findUntruths } from './findUntruths.ts';
import { readRows } from './rowClaims.ts';
import { WatchedRoom } from './watchedRoom.ts';

export interface Setup {
  servers?: 1 | 3 | 5;
  isSlow?: boolean;
  isReadOnly?: boolean;
  /** The tab that is read, and that gives the commands. */
  viewer?: number;
}

export class TroubledRoom extends WatchedRoom {
  viewer = 1;
  /** Each headline of the viewer since the room was ready, however briefly it was shown. */
  readonly headlines: string[] = [];
  #readyMs = 0;

  /** Server 2 leads three voters, and server 3 five. `/hello` is committed. */
  static async open({ servers = 3, isSlow = false, isReadOnly = false, viewer = 1 }: Setup) {
    const room = new TroubledRoom(1, servers);
    room.viewer = viewer;
    // The number of changes grows with the cube of the room's size.
    room.frameMs = servers > 3 ? 16 : 0;
    if (isReadOnly) Object.assign(room.room.link, { readOnlyMode: true });
    for (let sid = 1; sid <= servers; sid++) await room.open(sid);
    await room.write(1, 'hello');
    await room.setSlowMotion(isSlow);
    room.watch(viewer);
    room.#readyMs = room.page(viewer).timeline.span?.toMs ?? 0;
    return room;
  }

  watch(viewer: number): void {
    this.viewer = viewer;
    this.page(viewer).listeners.add(({ headline }) => {
      if (headline !== this.headlines.at(-1)) this.headlines.push(headline);
    });
  }

  async setSlowMotion(isOn: boolean): Promise<void> {
    void this.page(this.viewer).tab.seated.control.setSlowMotion(isOn);
    await this.room.run(1_000);
  }

  /** Gives the command, and lets that much time pass. */
  async order(line: string, thenMs = 0): Promise<void> {
    expect(await this.fault(this.viewer, line), line).toBeNull();
    await this.room.run(thenMs);
  }

  async untilState(sid: number, state: string): Promise<void> {
    const isReached = () => this.peer(sid)?.status().state === state;
    expect(await this.room.until(isReached, 60_000), `server ${sid} is ${state}`).toBe(true);
  }

  /** A session stays open, so that a write needs no quorum to open one first. */
  async connect(sid: number): Promise<ZooKeeper> {
    const { clientWorld } = this.page(sid).tab.seated;
    const client = new ZooKeeper(clientWorld, { addresses: [`tab-${sid}`] });
    void client.exists('/');
    await this.room.run(300);
    return client;
  }

  /** Separates the leader from its followers, and gives it a write that only it logs. */
  async strandWrite(leader: number, fault: string): Promise<void> {
    const client = await this.connect(leader);
    await this.order(fault);
    const failure = Promise.resolve(expect(client.create('/ghost')).rejects.toThrow());
    onTestFinished(() => failure);
    await this.room.run(300);
  }

  /** Each view as plain lines, without what happened before the room was ready. */
  read(viewer = this.viewer) {
    const page = this.page(viewer);
    const { headline, caption, cards } = page.read();
    const isNew = ({ atMs }: { atMs: number }) => atMs > this.#readyMs;
    const rows = readRows(this, viewer).filter(isNew);
    const replays = rows.flatMap(({ replay, kind }) =>
      replay && kind !== 'write' ? buildReplay(page.timeline, replay) : [],
    );
    return {
      headline,
      why: caption.why ?? '',
      candidates: caption.comparison?.candidates.map(({ leader }) => Number(leader)) ?? [],
      cards: cards.map(({ role, label, line }) => `${role ?? label}: ${line}`),
      events: rows.map(({ text, detail }) => `${text}. ${detail}`.trim()),
      marks: findLandmarks(page.timeline.explained, viewer)
        .filter(isNew)
        .map(({ label }) => label),
      replays: replays.map(({ title, steps }) => [
        title,
        ...steps.flatMap(({ title: text, detail, evidence }) => [
          `${text}. ${detail}`,
          ...(evidence.kind === 'note' ? [`${evidence.heading}: ${evidence.text}`] : []),
        ]),
      ]),
    };
  }
}

/** A list of texts must occur in that order, among others. */
export interface Case extends Setup {
  play(room: TroubledRoom): Promise<unknown>;
  headline?: string | RegExp;
  /** Headlines on the way. */
  story?: string[];
  /** Matches no headline on the way. */
  never?: RegExp;
  why?: RegExp;
  candidates?: number[];
  cards?: RegExp[];
  events?: string[];
  eventCount?: number;
  marks?: string[];
  replay?: string[];
}

function expectInOrder(lines: readonly string[], texts: readonly string[] = []): void {
  let from = 0;
  for (const text of texts) {
    from = 1 + lines.findIndex((line, at) => at >= from && line.includes(text));
    expect(from, `"${text}" in order, among:\n${lines.join('\n')}\n`).toBeGreaterThan(0);
  }
}

export async function checkCase(wanted: Case): Promise<void> {
  const room = await TroubledRoom.open(wanted);
  await wanted.play(room);
  await room.settle();
  const shown = room.read();
  const { headline, why, candidates, cards, eventCount, never } = wanted;
  if (typeof headline === 'string') expect(shown.headline).toBe(headline);
  else if (headline) expect(shown.headline).toMatch(headline);
  if (why) expect(shown.why).toMatch(why);
  if (candidates) expect(shown.candidates).toEqual(candidates);
  if (cards) expect(shown.cards).toEqual(cards.map((card) => expect.stringMatching(card)));
  if (eventCount) expect(shown.events).toHaveLength(eventCount);
  if (never) expect(room.headlines.filter((text) => never.test(text))).toEqual([]);
  expectInOrder(room.headlines, wanted.story);
  expectInOrder(shown.events, wanted.events);
  expectInOrder(shown.marks, wanted.marks);
  expectInOrder(shown.replays.flat(), wanted.replay);
  expect([
    ...room.frames.untruths.values(),
    ...[...room.pages.keys()].flatMap((sid) => findUntruths(room, sid)),
  ]).toEqual([]);
}
