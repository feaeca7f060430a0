import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { UNRESOLVED_EVENT_COUNT } from '../../../../src/inspect/runs/timedCommand.ts';
import type { LabClientEvent } from '../../../../src/extras/lab/labClient.ts';
import { Playback } from '../../../../src/extras/lab/playback.ts';
import { formatRun } from '../../../../src/inspect/runs/formatRun.ts';
import { parseRun } from '../../../../src/extras/lab/runText.ts';
import type { Run, RunSetup } from '../../../../src/inspect/runs/run.ts';

const SETUP: RunSetup = {
  participantCount: 3,
  observerCount: 0,
  seed: 7,
  pace: 'quick',
  withoutRule: null,
};

const plain = (_key: string, value: unknown) =>
  typeof value === 'bigint' ? value.toString() : value instanceof Uint8Array ? [...value] : value;

/** A playback and a trace of all its events, one per line. */
function play(run: Run) {
  const trace: string[] = [];
  const news: [string, LabClientEvent][] = [];
  const broken: string[] = [];
  const playback: Playback = new Playback(run, {
    record: (record) =>
      trace.push(`${playback.position.eventCount} ${JSON.stringify(record, plain)}`),
    client: (name, event) => {
      news.push([name, event]);
      trace.push(`${playback.position.eventCount} ${name} ${JSON.stringify(event, plain)}`);
    },
    broken: (message) => broken.push(message),
  });
  return { playback, trace, news, broken };
}

const EMPTY: Run = { setup: SETUP, commands: [] };

/** Three servers serve, a client writes, the leader crashes and the others recover. */
function createRun(): Run {
  const { playback } = play(EMPTY);
  playback.do('start 1 2 3');
  playback.playUntil(1_000);
  playback.do('client alice 1');
  playback.playUntil(1_050);
  playback.do('create alice /hello 42');
  playback.playUntil(1_051.5);
  playback.do(`crash ${playback.world.ensemble.leader()}`);
  playback.playUntil(3_000);
  playback.do('read alice /hello');
  playback.playUntil(3_100);
  return playback.run;
}

const RUN = createRun();
const WHOLE = { eventCount: Infinity, commandCount: RUN.commands.length, timeMs: 3_100 };

describe('A lab run', () => {
  it('gives the same events when it is played from its text', () => {
    const first = play(RUN);
    const again = play(parseRun(formatRun(RUN)));
    for (const { playback } of [first, again]) playback.playUntil(WHOLE.timeMs);
    expect(again.trace).toEqual(first.trace);
    expect(again.playback.position).toEqual(first.playback.position);
    expect(again.playback.hasDiverged).toBe(false);
    expect(first.broken).toEqual([]);
    expect(first.news.at(-1)).toMatchObject([
      'alice',
      { type: 'answered', outcome: { kind: 'done', text: '42' } },
    ]);
  });

  it('finds the exact moment of a command that has only a time', () => {
    const commands = RUN.commands.map((timed) => ({
      ...timed,
      eventCount: UNRESOLVED_EVENT_COUNT,
    }));
    const { playback, trace } = play({ ...RUN, commands });
    playback.playUntil(WHOLE.timeMs);
    const again = play(playback.run);
    again.playback.playUntil(WHOLE.timeMs);
    expect(playback.run).toEqual(RUN);
    expect(playback.hasDiverged).toBe(false);
    expect(again.trace).toEqual(trace);
  });

  it('reaches any moment with the same events, whatever the size of the steps', async () => {
    const whole = play(RUN);
    whole.playback.playUntil(WHOLE.timeMs);
    const { eventCount } = whole.playback.position;
    await fc.assert(
      fc.property(
        fc.nat(eventCount),
        fc.nat(RUN.commands.length),
        fc.integer({ min: 1, max: 500 }),
        (events, commands, slice) => {
          const part = play(RUN);
          const target = { eventCount: events, commandCount: commands, timeMs: 0 };
          while (!part.playback.playTo(target, slice));
          expect(part.trace).toEqual(whole.trace.slice(0, part.trace.length));
          const onwards = { eventCount, commandCount: RUN.commands.length, timeMs: WHOLE.timeMs };
          while (!part.playback.playTo(onwards, slice));
          expect(part.trace).toEqual(whole.trace);
          expect(part.playback.position).toEqual(whole.playback.position);
        },
      ),
      { numRuns: 15, seed: 1 },
    );
  });

  it('drops the later commands when the user adds one at an earlier moment', () => {
    const { playback } = play(RUN);
    const before = RUN.commands.findIndex(({ command }) => command.startsWith('crash'));
    const timed = RUN.commands[before];
    if (timed === undefined) throw new Error('nobody crashed');
    playback.playTo({ eventCount: timed.eventCount, commandCount: before, timeMs: timed.timeMs });
    expect(playback.position).toMatchObject({ eventCount: timed.eventCount, timeMs: timed.timeMs });
    playback.do('freeze 1');
    playback.playUntil(5_000);
    expect(playback.run.commands.slice(0, -1)).toEqual(RUN.commands.slice(0, before));
    expect(playback.run.commands.at(-1)?.command).toBe('freeze 1');
  });

  it('can have different futures after the same past', () => {
    const futures = ['a', 'a', 'b'].map((salt) => {
      const { playback, trace } = play(RUN);
      playback.playUntil(1_050);
      const past = trace.length;
      playback.do(`reroll ${salt}`);
      playback.playUntil(2_000);
      return { past: trace.slice(0, past), future: trace.slice(past).join('\n') };
    });
    expect(new Set(futures.map(({ past }) => past.join('\n'))).size).toBe(1);
    expect(futures[1]).toEqual(futures[0]);
    expect(futures[2]?.future).not.toBe(futures[0]?.future);
  });

  it('continues by the clock, and says so, if another build produces other events', () => {
    const moved = {
      ...RUN,
      commands: RUN.commands.map((timed) => ({ ...timed, eventCount: timed.eventCount + 3 })),
    };
    const { playback, news } = play(moved);
    playback.playUntil(WHOLE.timeMs);
    expect(playback.hasDiverged).toBe(true);
    expect(playback.position.commandCount).toBe(RUN.commands.length);
    expect(news.some(([, { type }]) => type === 'answered')).toBe(true);
  });

  it('lets a client find another server when its own loses power', () => {
    const { playback, news } = play(EMPTY);
    playback.do('start 1 2 3');
    playback.playUntil(1_000);
    playback.do('client alice 1');
    playback.playUntil(1_050);
    playback.do('powerOff 1');
    playback.do('create alice /hello 42');
    playback.playUntil(6_000);
    expect(news.map(([, { type }]) => type)).toEqual([
      'connected',
      'asked',
      'answered',
      'lost',
      'connected',
    ]);
    expect(news.at(2)?.[1]).toMatchObject({ outcome: { kind: 'unknown' } });
    expect(news.at(-1)?.[1]).toMatchObject({ server: 2 });
  });

  it('can freeze a client, which learns that its lock is gone only when it thaws', () => {
    const { playback, news } = play(EMPTY);
    playback.do('start 1 2 3');
    playback.playUntil(1_000);
    playback.do('client alice 1');
    playback.playUntil(1_050);
    playback.do('create alice /lock alice ephemeral');
    playback.playUntil(1_100);
    playback.do('freeze alice');
    playback.do('read alice /lock');
    playback.do('client bob 2');
    playback.playUntil(6_000);
    playback.do('create bob /lock bob ephemeral');
    playback.playUntil(6_100);
    expect(news.at(-1)).toMatchObject(['bob', { type: 'answered', outcome: { kind: 'done' } }]);
    expect(news.filter(([name]) => name === 'alice')).toHaveLength(3);
    playback.do('thaw alice');
    playback.playUntil(6_500);
    expect(news).toContainEqual(['alice', { type: 'lost', expired: true }]);
  });
});
