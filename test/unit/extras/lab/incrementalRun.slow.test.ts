import * as fc from 'fast-check';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { sid, type Zxid, zxid } from '../../../../src/core/wire/ids.ts';
import { EventContext } from '../../../../src/events/model/timeline/eventContext.ts';
import { lastZxid } from '../../../../src/events/model/writes/logRuns.ts';
import { Membership } from '../../../../src/events/recording/membership.ts';
import { Timeline } from '../../../../src/events/model/timeline/timeline.ts';
import { LabHost } from '../../../../src/extras/lab/labHost.ts';
import type { LabRecord, LabReply, LabRequest } from '../../../../src/extras/lab/labMessages.ts';
import type { RunPosition } from '../../../../src/extras/lab/playback.ts';
import { parseRun } from '../../../../src/extras/lab/runText.ts';
import type { Run } from '../../../../src/inspect/runs/run.ts';
import { TreeReader } from '../../../../src/extras/lab/treeComparison.ts';
import { SimTime } from '../../../../src/platform/sim/simClock.ts';
import {
  Recording,
  timeOfPosition,
} from '../../../../src/extras/lab/pages/lab/recording.svelte.ts';
import { hasReached } from '../../../../src/extras/lab/pages/lab/runPosition.ts';

// These tests run without the Svelte compiler, and need no reactivity.
const identity = (value: unknown): unknown => value;
vi.stubGlobal('$state', Object.assign(identity, { raw: identity }));

const AHEAD_MS = 2_000;

const runOf = (seed: number, lines: readonly string[] = []): Run =>
  parseRun(
    [
      'tabkeeper run 1',
      `ensemble 3 seed=${seed} reconfig=on`,
      '@0 start 1 2 3',
      '@300 client alice 1',
      '@300 client bob 1',
      '@400 create alice /a 0',
      ...lines,
    ].join('\n'),
  );

/** A host, and what the lab's page keeps of its replies. */
class Page {
  readonly timeline: Timeline;
  readonly recording = new Recording();
  records: LabRecord[] = [];
  run: Run;
  readonly #slices: (() => void)[] = [];
  readonly #host = new LabHost(
    (reply) => this.#receive(reply),
    (slice) => this.#slices.push(slice),
  );

  constructor(run: Run, untilMs: number, capacityCount = Infinity) {
    const membership = Membership.ofCount(3);
    this.timeline = new Timeline({ self: 0, membership, isLab: true, capacityCount });
    this.run = run;
    this.send({ type: 'open', id: 0, run, untilMs });
  }

  /** Sends a request, and lets the host work for that many slices or until it is idle. */
  send(request: LabRequest, sliceCount = Infinity): void {
    this.#host.handle(request);
    for (let at = 0; at < sliceCount && this.#slices.length > 0; at++) this.#slices.shift()?.();
  }

  positionAt(atMs: number): RunPosition {
    return this.recording.positionAt(this.timeline, atMs);
  }

  execute(command: string | null, position: RunPosition): void {
    this.send({ type: 'execute', id: 0, position, command, aheadMs: AHEAD_MS });
  }

  /** Everything that the page can show. Row ids are left out, because they are never reused. */
  get shown(): unknown {
    const { timeline, recording, records } = this;
    const zxids = records.flatMap(({ event }) => (event.type === 'proposed' ? event.zxid : []));
    return {
      records,
      clientEvents: recording.clientEvents,
      changes: recording.changes,
      violations: recording.violations,
      messages: recording.clientEvents.map((position) => recording.messagesAt(position)),
      rows: timeline.rows.map((row) => ({ ...row, id: 0 })),
      reasons: timeline.reasonsUntil(Infinity, Infinity, Infinity),
      commits: timeline.commits,
      sids: timeline.sids,
      membership: timeline.membership,
      txns: zxids.map((each) => [
        timeline.labels.findFacts(each, Infinity),
        timeline.labels.find(each, Infinity),
      ]),
      labelCount: timeline.labels.size,
    };
  }

  #receive(reply: LabReply): void {
    if (reply.type === 'events') {
      this.records.push(...reply.records);
      this.recording.add(reply);
      this.timeline.add({ sid: sid(0), records: reply.records, missedCount: 0 });
    } else if (reply.type === 'started') {
      const { run, position } = reply;
      this.run = run;
      this.timeline.truncate(timeOfPosition(this.timeline, position));
      this.recording.cut(position);
      this.records = this.records.filter((record) => hasReached(position, record));
    }
  }
}

/** Faster than `toEqual` on thousands of events, and with a readable difference. */
const toLines = (value: unknown): readonly string[] =>
  JSON.stringify(value, (_key, each: unknown) =>
    typeof each === 'bigint' || each instanceof Uint8Array ? String(each) : each,
  ).split('},{');

function expectSameAsReplay(page: Page): void {
  const replayed = new Page(page.run, page.recording.end.timeMs);
  expect(toLines(page.shown)).toEqual(toLines(replayed.shown));
}

const COMMANDS = [
  'set alice /a 1',
  'create bob /b x sequential',
  'delete bob /a',
  'load alice /load 100',
  'leave alice',
  'crash 3',
  'start 3',
  'freeze 1',
  'thaw 1',
  'add 4',
  // Refused.
  'read nobody /a',
  null,
];

const step = fc.record({
  command: fc.constantFrom(...COMMANDS),
  /** Within a write, after it, or in the past. */
  afterMs: fc.constantFrom(0, 0.3, 0.9, 1.7, 40, 1_500, -20),
  /** The standby may be behind, at the command, beyond it, or still on its way. */
  preparedAfterMs: fc.constantFrom(-100, 0, 0, 30),
  sliceCount: fc.constantFrom(0, 1, Infinity),
});

afterEach(() => void vi.restoreAllMocks());

describe('a run that is built one command at a time', () => {
  it('has the same events, timeline and trees as its replay from the start', async () => {
    await fc.assert(
      fc.property(fc.nat(999), fc.array(step, { minLength: 4, maxLength: 8 }), (seed, steps) => {
        let atMs = 500;
        const page = new Page(runOf(seed), atMs + AHEAD_MS);
        const trees = new TreeReader(page.run);
        for (const { command, afterMs, preparedAfterMs, sliceCount } of steps) {
          atMs += afterMs;
          page.send({ type: 'playUntil', untilMs: atMs + AHEAD_MS });
          const prepared = page.positionAt(atMs + preparedAfterMs);
          page.send({ type: 'prepare', position: prepared }, sliceCount);
          trees.at(prepared);
          page.execute(command, page.positionAt(atMs));
          trees.setCommands(page.run.commands);
          const later = page.positionAt(atMs + 35);
          expect(trees.at(later)).toEqual(new TreeReader(page.run).at(later));
        }
        expectSameAsReplay(page);
      }),
      { numRuns: 15, seed: 1 },
    );
  });

  it('takes back the second of two expiries that share a sentence', () => {
    const page = new Page(runOf(1, ['@500 leave alice', '@1500 leave bob']), 8_000);
    const [first, second] = page.records.filter(({ event }) => event.type === 'expired');
    expect(second?.timeMs).toBeGreaterThan(first?.timeMs ?? Infinity);
    page.execute('crash 1 2 3', page.positionAt((first?.timeMs ?? 0) + 10));
    expectSameAsReplay(page);
  });

  it.each([
    ['thinned', 1_000, ['@500 load alice /load 1', '@1000 rest alice']],
    ['dropped', 400, Array.from({ length: 200 }, (_, at) => `@${500 + 5 * at} set alice /a ${at}`)],
  ])('forgets the old future after a command among %s events', (_how, capacityCount, lines) => {
    const page = new Page(runOf(1, lines), 3_000, capacityCount);
    expect(page.timeline.thinnedUntilMs).toBeGreaterThan(700);
    page.execute('crash 1 2', page.positionAt(520));
    const replayed = new Page(page.run, page.recording.end.timeMs);
    const lastOf = ({ timeline }: Page): Zxid =>
      lastZxid(timeline.logsAt(Infinity).logs.get(3)?.runs ?? []);
    expect(lastOf(page)).toBe(lastOf(replayed));
    expect(page.timeline.labels.findFacts(zxid(lastOf(page) + 1n), Infinity)).toBeNull();
  });

  it('plays as far as the page asks while a command still waits', () => {
    const page = new Page(runOf(1), 3_000);
    const position = page.positionAt(1_000);
    page.send({ type: 'execute', id: 0, position, command: 'crash 3', aheadMs: AHEAD_MS }, 0);
    page.send({ type: 'playUntil', untilMs: 20_000 });
    expect(page.recording.end.timeMs).toBe(20_000);
  });

  it.each([100, 1_000])('waits for no replay after %i commands', (count) => {
    const writes = Array.from({ length: count }, (_, at) => `@${500 + 5 * at} set alice /a ${at}`);
    let atMs = 500 + 5 * count;
    const page = new Page(runOf(1, writes), atMs + AHEAD_MS);
    const trees = new TreeReader(page.run);
    const reads = vi.spyOn(EventContext.prototype, 'read');
    for (let round = 0; round < 2; round++) {
      page.send({ type: 'prepare', position: page.positionAt(atMs) });
      trees.at(page.positionAt(atMs));
      const work = vi.spyOn(SimTime.prototype, 'step');
      reads.mockClear();
      atMs += 100;
      page.execute('set alice /a last', page.positionAt(atMs));
      trees.setCommands(page.run.commands);
      expect(trees.at(page.positionAt(atMs + 50)).rows[0]?.data).toEqual(['last', 'last', 'last']);
      // A replay of only 100 commands takes several times as many.
      expect(work.mock.calls.length).toBeGreaterThan(0);
      expect(work.mock.calls.length).toBeLessThan(600);
      expect(reads.mock.calls.length).toBeLessThan(800);
      work.mockRestore();
    }
  });

  it('seeks forward without a replay', () => {
    const page = new Page(runOf(1), 10_000);
    const before = page.recording.end.eventCount;
    const work = vi.spyOn(SimTime.prototype, 'step');
    page.send({ type: 'playUntil', untilMs: 12_000 });
    expect(work).toHaveBeenCalledTimes(page.recording.end.eventCount - before);
  });
});
