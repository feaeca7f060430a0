import { beforeAll, describe, expect, it } from 'vitest';
import { Explainer, type Explanation } from '../../../src/events/model/timeline/explainer.ts';
import { Membership } from '../../../src/events/recording/membership.ts';
import type { ProbeRecord } from '../../../src/core/ports/probe.ts';
import { ScriptedEnsemble } from '../../sim/scriptedEnsemble.ts';
import { sessionId, sid } from '../../../src/core/wire/ids.ts';
import { recorded, recordFailover } from './simulatedEvents.ts';
import {
  type ExplanationText,
  wordExplanation,
} from '../../../src/events/narration/sentences/explanationText.ts';
import { weigh } from '../../../src/events/model/timeline/weights.ts';
import { narrate } from '../../../src/events/narration/sentences/narrator.ts';
import { readFault } from '../../../src/faults/fault.ts';

type Worded = Explanation & ExplanationText;

function explained(records: readonly ProbeRecord[]): Worded[] {
  const explainer = new Explainer();
  return records
    .flatMap((record) => explainer.read(record, Membership.ofCount(3)) ?? [])
    .map((why) => ({ ...why, ...wordExplanation(why) }));
}

let run: readonly Worded[] = [];
beforeAll(async () => {
  run = explained(await recordFailover());
});

const of = (sid: number, start: string): Worded => {
  const found = run.find(({ sentence }) => sentence.startsWith(`Server ${sid} ${start}`));
  if (found === undefined) {
    throw new Error(
      `server ${sid} never: ${start}\n${run.map((each) => each.sentence).join('\n')}`,
    );
  }
  return found;
};

describe('the explanation', () => {
  it('of a better vote names the deciding number and the message that brought the vote', () => {
    const wins = of(1, 'switched its vote to server 3');
    expect(wins.sentence).toBe(
      'Server 1 switched its vote to server 3. The two votes had the same epoch and zxid, so the higher id won.',
    );
    expect(wins.facts.map(({ label }) => label)).toEqual(['Old vote', 'New vote']);
    expect(wins.messages.map(({ event }) => event)).toMatchObject([
      { type: 'notificationReceived', peer: 3n },
    ]);
    expect(wins.source).toBe('FastLeaderElection.totalOrderPredicate');
    expect(wins.rule).toContain('by epoch, then by zxid, then by server id');
  });

  it('of a better vote names the epoch before the server id', async () => {
    const ensemble = new ScriptedEnsemble({ seed: 11, participantCount: 3 });
    const records = recorded(ensemble);
    ensemble.start(1, 2);
    await ensemble.untilServing(1, 2);
    ensemble.crash(1);
    ensemble.crash(2);
    ensemble.start(1, 3);
    await ensemble.untilServing(1, 3);
    expect(explained(records).map(({ sentence }) => sentence)).toContainEqual(
      'Server 3 switched its vote to server 1, which had a later epoch (1 against 0).',
    );
  });

  it('of a quorum of votes names the voters and the wait for a better vote', () => {
    const quorum = of(1, 'saw a quorum vote for server 3');
    expect(quorum.sentence).toContain('began a 200 ms wait for a better vote.');
    expect(quorum.facts.at(-1)?.value).toMatch(/^1 and [23]$/);
    expect(of(3, 'won the election').sentence).toMatch(
      /with the votes of servers [12, ]+ and 3\.$/,
    );
  });

  it('gives a rule that fits its sentence, also for a server that does not wait or has no vote', async () => {
    const ensemble = new ScriptedEnsemble({ seed: 5, participantCount: 3, observerCount: 1 });
    const records = recorded(ensemble);
    ensemble.startAll();
    await ensemble.untilServing();
    ensemble.crash(3);
    await ensemble.untilServing(1, 2, 4);
    const all = explained(records);
    const ruleFor = (words: string): string | undefined =>
      all.find(({ sentence }) => sentence.includes(words))?.rule;
    expect(ruleFor('ms wait for a better vote')).toMatch(
      /^When a quorum agrees.* The server waits/,
    );
    expect(ruleFor('so it did not wait')).toMatch(
      /^Tabkeeper skips the wait .* ZooKeeper always waits/,
    );
    expect(ruleFor('has no vote, and asked')).toMatch(/^An observer has no vote/);
    expect(ruleFor('heard a vote for')).toMatch(/^An observer has no vote/);
  });

  it('of a synchronisation says how far the learner was behind', () => {
    const chosen = of(3, 'sent 12');
    expect(chosen.sentence).toBe('Server 3 sent 12 missing transactions to server 1 (DIFF).');
    expect(chosen.facts).toHaveLength(4);
    expect(chosen.source).toBe('LearnerHandler.syncFollower');
    expect(chosen.messages.map(({ event }) => event.topic)).toEqual(['packet']);
  });

  it('of an empty DIFF gives both zxids, which differ after a new epoch has started', async () => {
    const ensemble = new ScriptedEnsemble({ seed: 5, participantCount: 3 });
    const records = recorded(ensemble);
    ensemble.startAll();
    await ensemble.untilServing();
    await ensemble.connect(1);
    ensemble.crash(3);
    await ensemble.untilServing(1, 2);
    ensemble.start(3);
    await ensemble.untilServing();
    const all = explained(records).filter(({ sentence }) => sentence.includes('empty DIFF'));
    expect(all.at(-1)?.facts.slice(0, 2)).toEqual([
      { label: 'Server 3’s last zxid', value: '0x100000001' },
      { label: 'Leader’s last zxid', value: '0x200000000' },
    ]);
  });

  it('of a full disk is one sentence with one full stop', () => {
    const message = 'There is no room left.';
    const event = { topic: 'storage', type: 'failed', kind: 'full', file: '', message } as const;
    const cause = 'disk';
    const stopped = { topic: 'peer', type: 'stopped', cause, reason: message } as const;
    const at = { sid: sid(1), timeMs: 0, wallTimeMs: 0, sequence: 0 };
    expect(explained([event, stopped].map((each) => ({ ...at, event: each })))).toMatchObject([
      { sentence: 'Server 1 had a disk error (full): There is no room left.' },
      { sentence: 'Server 1 stopped: There is no room left.' },
    ]);
  });

  it('of a decision about history cites packets, never a vote when the packets are missing', async () => {
    const votesOnly = (await recordFailover()).filter(({ event }) => event.topic !== 'packet');
    const chosen = explained(votesOnly).find(({ sentence }) => sentence.includes('empty DIFF'));
    expect(chosen).toMatchObject({ messages: [], lacksPackets: true });
    expect(of(3, 'sent 12').lacksPackets).toBe(false);
  });

  it('of a leader that steps down counts the voters in sync', async () => {
    const ensemble = new ScriptedEnsemble({ seed: 5, participantCount: 3 });
    const records = recorded(ensemble);
    ensemble.startAll();
    const leader = Number(await ensemble.untilQuorum());
    ensemble.partition(
      [leader],
      [1, 2, 3].filter((sid) => sid !== leader),
    );
    await ensemble.until(
      () =>
        records.some(({ event }) => event.type === 'state' && event.cause.kind === 'steppedDown'),
      'the leader steps down',
    );
    expect(explained(records).map(({ sentence }) => sentence)).toContainEqual(
      `Server ${leader} stepped down. It was in sync with 1 of 3 voters, counting itself, and a quorum needs 2.`,
    );
  });

  it('groups the expired sessions of a closed tab in one sentence, and lists others separately', () => {
    const expired = (origin: bigint, number: bigint, timeMs: number): ProbeRecord => ({
      sid: sid(1),
      timeMs,
      wallTimeMs: timeMs,
      sequence: timeMs,
      event: {
        topic: 'session',
        type: 'expired',
        sessionId: sessionId((origin << 56n) + number),
        timeoutMs: 10_000,
      },
    });
    const all = explained([
      expired(3n, 1n, 20_000),
      expired(2n, 1n, 20_001),
      expired(3n, 2n, 22_000),
      expired(3n, 3n, 60_000),
    ]);
    const rows = new Map(all.map((each) => [each.id, each]));
    expect([...rows.values()].map(({ sentence }) => sentence)).toEqual([
      'Server 1 expired 2 sessions opened at server 3, after 10000 ms without a heartbeat.',
      'Server 1 expired session 0x200000000000001 after 10000 ms without a heartbeat.',
      'Server 1 expired session 0x300000000000003 after 10000 ms without a heartbeat.',
    ]);
    expect([...rows.values()][0]?.facts).toEqual([
      { label: 'Sessions', value: '0x300000000000001, 0x300000000000002' },
    ]);
  });

  it('of a closed tab is given once', async () => {
    const closed = (by: number, peer: number): ProbeRecord => ({
      sid: sid(by),
      timeMs: 1e6,
      wallTimeMs: 1e6,
      sequence: 1e6,
      event: { topic: 'room', type: 'presence', peer: sid(peer), state: 'closed' },
    });
    const departures = (records: readonly ProbeRecord[]): readonly string[] =>
      explained(records)
        .map(({ sentence }) => sentence)
        .filter((sentence) => sentence.includes('was closed.'));
    const records = await recordFailover();
    expect(departures([...records, closed(3, 2), closed(1, 2)])).toEqual(['Server 2 was closed.']);
  });

  it('is a whole sentence that names its server', () => {
    for (const { sentence } of run) expect(sentence).toMatch(/^Server \d\b.*\.$/);
  });

  it('of every important event has a rule and the class that implements it', () => {
    const turns = run.filter(({ weight }) => weight === 'turn');
    expect(turns.length).toBeGreaterThan(8);
    for (const { rule, source, sentence } of turns) {
      expect(rule, sentence).not.toBe('');
      expect(source, sentence).toMatch(/^[A-Z]\w+\.\w+$/);
    }
  });
});

it('an event has a weight exactly if it has a sentence', async () => {
  const eventLog = await recordFailover();
  const commands = [
    'crash 1',
    'start 1',
    'thaw 1',
    'wipe 1',
    'disk 1 full',
    'hold 1 2',
    'release 1 2',
    'partition 1 | 2 3',
    'heal',
    'clock 1 +5',
    'expire alice',
    'cut alice',
  ].flatMap((command) =>
    [{}, { faults: [] }, { faults: [], by: 1 }].map((origin): ProbeRecord => ({
      sid: sid(1),
      timeMs: 0,
      wallTimeMs: 0,
      sequence: 0,
      event: {
        topic: 'room',
        type: 'deed',
        command,
        parsed: readFault(command, [1, 2, 3]),
        ...origin,
      },
    })),
  );
  const odd = [...eventLog, ...commands].filter(
    (record) => (weigh(record) === null) !== (narrate(record) === null),
  );
  expect(odd).toEqual([]);
});
