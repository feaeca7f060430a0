import { beforeAll, describe, expect, it } from 'vitest';
import { type Explanation, Explainer } from '../../../src/events/reasons.ts';
import { Membership } from '../../../src/events/membership.ts';
import type { ProbeRecord } from '../../../src/core/ports/probe.ts';
import { ScriptedEnsemble } from '../../sim/scriptedEnsemble.ts';
import { sessionId, sid } from '../../../src/core/wire/ids.ts';
import { recorded, wholeStory } from './simulatedStory.ts';

function explained(records: readonly ProbeRecord[]): Explanation[] {
  const explainer = new Explainer();
  return records.flatMap((record) => explainer.read(record, Membership.ofCount(3)) ?? []);
}

let story: readonly Explanation[] = [];
beforeAll(async () => {
  story = explained(await wholeStory());
});

const of = (sid: number, start: string): Explanation => {
  const found = story.find((each) => each.sid === sid && each.sentence.startsWith(start));
  if (found === undefined) {
    throw new Error(
      `server ${sid} never: ${start}\n${story.map((each) => each.sentence).join('\n')}`,
    );
  }
  return found;
};

describe('the explanation', () => {
  it('of a better vote names the deciding number and the message that brought the vote', () => {
    const wins = of(1, 'Votes for server 3 instead of');
    expect(wins.sentence).toMatch(
      /^Votes for server 3 instead of (itself|server 2): equally new data, and the higher server number wins\.$/,
    );
    expect(wins.facts.map(({ label }) => label)).toEqual(['The vote it had', 'The better vote']);
    expect(wins.messages.map(({ event }) => event)).toMatchObject([
      { type: 'notificationReceived', peer: 3n },
    ]);
    expect(wins.source).toBe('FastLeaderElection.totalOrderPredicate');
    expect(wins.rule).toContain('epoch is newer');
  });

  it('of a better vote names the zxid before the server number', async () => {
    const ensemble = new ScriptedEnsemble({ seed: 11, participantCount: 3 });
    const records = recorded(ensemble);
    ensemble.start(1, 2);
    await ensemble.untilServing(1, 2);
    ensemble.crash(1);
    ensemble.crash(2);
    ensemble.start(1, 3);
    await ensemble.untilServing(1, 3);
    expect(explained(records).map(({ sentence }) => sentence)).toContainEqual(
      expect.stringMatching(
        /^Votes for server 1 instead of itself: its epoch 1 is newer than 0\.$/,
      ),
    );
  });

  it('of a quorum of votes names the voters and the wait for a better vote', () => {
    expect(of(1, 'Sees 2 of 3').sentence).toMatch(
      /^Sees 2 of 3 voters \(1, [23]\) agree on server 3, and waits \d+ ms for a better vote\.$/,
    );
    expect(of(3, 'Leads: ').sentence).toMatch(/^Leads: elected by [23] of 3 voters \([^)]*3\)\.$/);
  });

  it('gives a rule that fits its sentence, also for a server that does not wait or has no vote', async () => {
    const ensemble = new ScriptedEnsemble({ seed: 5, participantCount: 3, observerCount: 1 });
    const records = recorded(ensemble);
    ensemble.startAll();
    await ensemble.untilServing();
    ensemble.crash(3);
    await ensemble.untilServing(1, 2, 4);
    const told = explained(records);
    const ruleFor = (words: string): string | undefined =>
      told.find(({ sentence }) => sentence.includes(words))?.rule;
    expect(ruleFor('agree on server 3, and waits')).toMatch(
      /^When more than half .* a server waits/,
    );
    expect(ruleFor('and stops waiting')).toMatch(
      /^Tabkeeper stops waiting .* ZooKeeper always waits/,
    );
    expect(ruleFor('votes for nobody, since it observes')).toMatch(/^An observer has no vote/);
    expect(ruleFor('Hears votes for')).toMatch(/^An observer has no vote/);
  });

  it('of a synchronisation says how far the learner was behind', () => {
    const chosen = of(3, 'Brings server 1 up to date');
    expect(chosen.sentence).toBe(
      'Brings server 1 up to date with what it lacks (DIFF): 12 transactions, all still in the committed log.',
    );
    expect(chosen.facts).toHaveLength(4);
    expect(chosen.source).toBe('LearnerHandler.syncFollower');
    expect(chosen.messages.map(({ event }) => event.topic)).toEqual(['packet']);
  });

  it('of an empty DIFF names a common zxid only if leader and learner are both there', async () => {
    const ensemble = new ScriptedEnsemble({ seed: 5, participantCount: 3 });
    const records = recorded(ensemble);
    ensemble.startAll();
    await ensemble.untilServing();
    await ensemble.connect(1);
    ensemble.crash(3);
    await ensemble.untilServing(1, 2);
    ensemble.start(3);
    await ensemble.untilServing();
    const told = explained(records).filter(({ sentence }) => sentence.includes('empty DIFF'));
    for (const { sentence, record } of told) {
      if (record.event.type !== 'syncChosen') throw new Error(`${sentence} is of something else`);
      const { learnerZxid, leaderZxid } = record.event;
      expect(sentence.includes('both are at')).toBe(learnerZxid === leaderZxid);
    }
    expect(told.map(({ sentence }) => sentence)).toContainEqual(
      expect.stringContaining('it has all that was committed, up to 0x1'),
    );
  });

  it('of a full disk is one sentence with one full stop', () => {
    const message = 'There is no room left.';
    const event = { topic: 'storage', type: 'failed', kind: 'full', file: '', message } as const;
    const cause = 'disk';
    const stopped = { topic: 'peer', type: 'stopped', cause, reason: message } as const;
    const at = { sid: sid(1), timeMs: 0, wallTimeMs: 0, sequence: 0 };
    expect(explained([event, stopped].map((each) => ({ ...at, event: each })))).toMatchObject([
      { sentence: 'Finds its disk failing (full): There is no room left.' },
      { sentence: 'Has stopped: There is no room left.' },
    ]);
  });

  it('of a decision about history cites packets, never a vote when the packets are missing', async () => {
    const votesOnly = (await wholeStory()).filter(({ event }) => event.topic !== 'packet');
    const chosen = explained(votesOnly).find(({ sentence }) =>
      sentence.startsWith('Finds that server'),
    );
    expect(chosen).toMatchObject({ messages: [], lacksPackets: true });
    expect(of(3, 'Brings server 1 up to date').lacksPackets).toBe(false);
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
      `Steps down: only 1 of 3 voters (${leader}) in sync, and a quorum takes 2.`,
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
    const told = explained([
      expired(3n, 1n, 20_000),
      expired(2n, 1n, 20_001),
      expired(3n, 2n, 22_000),
      expired(3n, 3n, 60_000),
    ]);
    const rows = new Map(told.map((each) => [each.id, each]));
    expect([...rows.values()].map(({ sentence }) => sentence)).toEqual([
      'Expires 2 sessions begun at server 3: their clients were not heard of for 10000 ms.',
      'Expires session 0x200000000000001: its client was not heard of for 10000 ms.',
      'Expires session 0x300000000000003: its client was not heard of for 10000 ms.',
    ]);
    expect([...rows.values()][0]?.facts).toEqual([
      { label: 'The sessions', value: '0x300000000000001, 0x300000000000002' },
    ]);
  });

  it('always begins with a verb, so that it can follow the server’s name', () => {
    for (const { sentence } of story) expect(sentence).toMatch(/^([A-Z][a-z]*s|Cannot)\b.*\.$/);
  });

  it('of every important event has a rule and the class that implements it', () => {
    const turns = story.filter(({ weight }) => weight === 'turn');
    expect(turns.length).toBeGreaterThan(8);
    for (const { rule, source, sentence } of turns) {
      expect(rule, sentence).not.toBe('');
      expect(source, sentence).toMatch(/^[A-Z]\w+\.\w+$/);
    }
  });
});
