/** What the shared views say about simulated reconfigurations. */

import { describe, expect, it } from 'vitest';
import type { ProbeEvent, ProbeRecord } from '../../../src/core/ports/probe.ts';
import { sid } from '../../../src/core/wire/ids.ts';
import { describeCluster } from '../../../src/events/narration/headline/describeCluster.ts';
import {
  formatFilmHeader,
  formatFilmRecord,
  readFilm,
} from '../../../src/events/recording/film/film.ts';
import { findLandmarks } from '../../../src/events/narration/sentences/landmarks.ts';
import { lastZxid } from '../../../src/events/model/writes/logRuns.ts';
import { Membership } from '../../../src/events/recording/membership.ts';
import {
  explainMessage,
  formatMessageLabel,
} from '../../../src/events/narration/sentences/messageLabels.ts';
import { buildPlaybackQuestions } from '../../../src/events/narration/sentences/quizQuestions.ts';
import { Timeline } from '../../../src/events/model/timeline/timeline.ts';
import { describeCard } from '../../../src/events/narration/cards/cardText.ts';
import {
  observerLines,
  operatorOn,
  reconfig,
  reconfigurable,
  untilVoters,
  voterLines,
} from '../platform/sim/traps/reconfigScene.ts';
import { momentAt, playRun } from './labRun.ts';
import { recorded } from './simulatedEvents.ts';
import { wordExplanation } from '../../../src/events/narration/sentences/explanationText.ts';

/** Three voters, restarted so that the recording has their election, and servers that follow without a vote. */
async function startScene(joinerCount = 0) {
  const ensemble = await reconfigurable();
  const records = recorded(ensemble);
  /** The simulator has no events for faults, so this adds the one that the lab would. */
  const crash = (server: number): void => {
    ensemble.crash(server);
    const timeMs = (records.at(-1)?.timeMs ?? 0) + 0.01;
    const event = { topic: 'room', type: 'presence', peer: sid(server), state: 'crashed' } as const;
    records.push({ sid: sid(0), timeMs, wallTimeMs: timeMs, sequence: 0, event });
  };
  for (const server of ensemble.sids) ensemble.crash(server);
  ensemble.startAll();
  await ensemble.untilServing();
  for (let count = 0; count < joinerCount; count++) ensemble.start(ensemble.addServer());
  await ensemble.untilServing();
  return { ensemble, records, crash };
}

/** Server 3 proposes to add servers 4 and 5, and the disks of `stalled` do not finish writing it. */
async function stallChange(...stalled: readonly number[]) {
  const scene = await startScene(2);
  const { ensemble } = scene;
  const operator = await operatorOn(ensemble, 3);
  await ensemble.simulation.sleep(100);
  for (const server of stalled) ensemble.machine(server).disk.stall();
  const reply = Promise.allSettled([operator.reconfig({ joiningServers: voterLines(4, 5) })]);
  await ensemble.simulation.sleep(100);
  return { ...scene, reply };
}

function timelineOf(records: readonly ProbeRecord[]): Timeline {
  const timeline = new Timeline({ self: 0, membership: Membership.ofCount(3), isLab: true });
  timeline.add({ sid: sid(0), records, missedCount: 0 });
  return timeline;
}

const captionAt = (timeline: Timeline, atMs = Infinity) =>
  describeCluster(momentAt(timeline, atMs), false);

const sentencesOf = (timeline: Timeline): readonly string[] =>
  timeline.reasonsUntil(Infinity).map((why) => wordExplanation(why).sentence);

/** Every headline since the first event that matches. */
function headlinesSince(timeline: Timeline, isStart: (event: ProbeEvent) => boolean): string[] {
  const start = timeline.explained.findIndex(({ record }) => isStart(record.event));
  const captions = timeline.explained.slice(start).map(({ atMs }) => captionAt(timeline, atMs));
  return [...new Set(captions.map(({ title, detail }) => `${title} ${detail}`))];
}

function linesOf(timeline: Timeline): readonly string[] {
  const snapshot = momentAt(timeline, Infinity);
  const context = { ...snapshot, faults: [], directionOf: () => 'open' as const };
  return snapshot.servers.map((server) => describeCard(server, context).line);
}

describe('a server that joins', () => {
  it('is shown as not a member, and its own list never replaces the ensemble’s', async () => {
    const timeline = timelineOf((await startScene(1)).records);
    const voters = timeline.explained.map(({ atMs }) => timeline.pictureAt(atMs).membership.voters);
    expect(new Set(voters.map(String))).toEqual(new Set(['1,2,3']));
    expect(linesOf(timeline)[3]).toBe('not a member');
    expect(captionAt(timeline).detail).toBe('Server 4 follows it, but is not a member.');
  });

  it('as an observer leaves the voters as they are', async () => {
    const { ensemble, records } = await startScene(1);
    await reconfig(ensemble, 3, { joiningServers: observerLines(4) });
    await untilVoters(ensemble, [1, 2, 3]);
    await ensemble.simulation.sleep(500);
    const timeline = timelineOf(records);
    expect(momentAt(timeline, Infinity).servers[3]).toMatchObject({
      standing: 'observer',
      state: 'OBSERVING',
    });
    expect(sentencesOf(timeline)).toContain(
      'Server 3 noted a proposal to change the observers. The voters stay the same.',
    );
    expect(sentencesOf(timeline).join()).not.toContain('new voters');
  });
});

it.each([
  [2, 'voters 1, 2, 3 and 4; observer 5.'],
  [9, 'voters 1, 2, 3 and 4.'],
])('a promotion of one of %i observers is reported as "%s"', async (observers, members) => {
  const ensemble = await reconfigurable({ observers });
  const records = recorded(ensemble);
  await reconfig(ensemble, 3, { joiningServers: voterLines(4) });
  await untilVoters(ensemble, [1, 2, 3, 4]);
  const adopted = sentencesOf(timelineOf(records)).findLast((text) => text.includes('adopted'));
  expect(adopted?.split(': ')[1]).toBe(members);
});

describe('a change in flight', () => {
  it('is counted against both quorums until it commits', async () => {
    const { ensemble, records } = await stallChange(2, 4, 5);
    const stalled = timelineOf(records);
    const picture = stalled.pictureAt(Infinity);
    expect(picture.membership.next?.voters).toEqual([1, 2, 3, 4, 5]);
    expect(picture.changeAcks.toSorted()).toEqual([1, 3]);
    expect(linesOf(stalled)[3]).toBe('new voter, pending');
    expect(captionAt(stalled)).toMatchObject({
      detail: 'It needs both quorums to give servers 4 and 5 a vote.',
      why: expect.stringContaining('2 of 3 old voters and 2 of 5 new voters have acknowledged it'),
    });

    ensemble.machine(4).disk.release();
    await ensemble.simulation.sleep(100);
    const committed = timelineOf(records);
    expect(captionAt(committed)).toMatchObject({
      detail: 'The voters are now servers 1, 2, 3, 4 and 5.',
      why: expect.stringContaining(
        'after 2 of 3 old voters and 3 of 5 new voters had acknowledged it',
      ),
    });
    const before = committed.pictureAt(stalled.span?.toMs ?? 0).membership;
    expect([before.voterCount, committed.membership.voterCount]).toEqual([3, 5]);
  });

  it('is shown in a room, whose initial configuration keeps version 0', async () => {
    const ensemble = await reconfigurable({ observers: 1, config: { restrictedReconfig: true } });
    const records = recorded(ensemble);
    const operator = await operatorOn(ensemble, 3);
    await ensemble.simulation.sleep(100);
    ensemble.machine(2).disk.stall();
    void Promise.allSettled([operator.reconfig({ joiningServers: voterLines(4) })]);
    await ensemble.simulation.sleep(100);
    expect(timelineOf(records).membership.nextVoters?.voters).toEqual([1, 2, 3, 4]);
  });

  it('explains a step-down with both counts', async () => {
    const { ensemble, records, crash } = await stallChange(2, 4, 5);
    for (const server of [2, 4, 5]) crash(server);
    await ensemble.simulation.sleep(20_000);
    const timeline = timelineOf(records);
    expect(sentencesOf(timeline)).toContain(
      'Server 3 stepped down during a membership change. It was in sync with 2 of 3 old voters and 2 of 5 new voters, and needed 2 of the 3 old voters and 3 of the 5 new voters.',
    );
    expect(captionAt(timeline).title).toBe('No quorum.');
  });

  it('ends when a leader is elected that never heard of it', async () => {
    const { ensemble, records, crash } = await startScene(2);
    const operator = await operatorOn(ensemble, 3);
    await ensemble.simulation.sleep(100);
    ensemble.partition([3], [1, 2, 4, 5]);
    void Promise.allSettled([operator.reconfig({ joiningServers: voterLines(4, 5) })]);
    await ensemble.simulation.sleep(50);
    expect(timelineOf(records).membership.next).not.toBeNull();
    crash(3);
    await ensemble.until(() => ensemble.leader() !== null, 'a new leader');
    await ensemble.untilServing(1, 2);
    const { membership } = timelineOf(records).pictureAt(Infinity);
    expect([membership.voters, membership.next]).toEqual([[1, 2, 3], null]);
  });
});

it('names both leaders of a run in which a change needs only the new voters', () => {
  const timeline = playRun(['@500 join 4 5', '@1500 partition 1 2 | 3 4 5', '@1600 add 4 5'], {
    settings: 'reconfig=on without=bothMajorities',
    untilMs: 5_000,
  });
  const moment = { ...momentAt(timeline, Infinity), disabledRule: 'bothMajorities' } as const;
  expect(describeCluster(moment, false).title).toBe('Servers 2 and 3 both lead.');
});

describe('a leader that removes itself', () => {
  async function handOver() {
    const scene = await startScene(1);
    await reconfig(scene.ensemble, 3, { joiningServers: voterLines(4), leavingServers: '3' });
    await untilVoters(scene.ensemble, [1, 2, 4]);
    await scene.ensemble.simulation.sleep(500);
    return scene;
  }

  it('hands over without the headline claiming an election or a lost quorum', async () => {
    const timeline = timelineOf((await handOver()).records);
    const headlines = headlinesSince(
      timeline,
      (event) =>
        event.type === 'membership' &&
        event.next?.voters.length === 3 &&
        event.next.voters.includes(sid(4)),
    );
    expect(headlines.filter((text) => /voting|won the|lost|No quorum/.test(text))).toEqual([]);
    expect(headlines).toContainEqual(expect.stringContaining('took over without an election'));
    expect(captionAt(timeline).why).toContain('names a successor');
    expect(linesOf(timeline)[2]).toBe('not a member');
  });

  it('has one mark on the timeline, and the successor has a mark, and a log without the events of single writes', async () => {
    const { ensemble, records } = await handOver();
    const timeline = timelineOf(records.filter(({ event }) => event.topic !== 'txn'));
    expect(findLandmarks(timeline.explained, 0)).toMatchObject([
      { label: 'Voters change' },
      { label: 'Server 1 takes over' },
    ]);
    const log = timeline.logsAt(Infinity).logs.get(Number(ensemble.leader()));
    expect(lastZxid(log?.runs ?? [])).toBe(timeline.membership.version);
  });

  it('names the proposal and the successor in the messages', async () => {
    const rows = timelineOf((await handOver()).records).rows.filter(
      (row) => row.type === 'message',
    );
    expect(rows.map((row) => formatMessageLabel(row))).toContainEqual(
      expect.stringMatching(/^PROPOSAL reconfig 0x/),
    );
    expect(rows.map((row) => explainMessage(row))).toContainEqual(
      expect.stringMatching(/and that server [124] leads it\.$/),
    );
  });

  it('does not count in later questions or in a saved film', async () => {
    const { ensemble, records, crash } = await handOver();
    const follower = [1, 2].find((server) => sid(server) !== ensemble.leader()) ?? 1;
    crash(3);
    crash(follower);
    const header = formatFilmHeader({ title: '', voterCount: 3, self: 0, missedCount: 0 });
    const film = readFilm([header, ...records.map(formatFilmRecord)].join('\n'));
    const timeline = timelineOf(film.records);
    expect([film.membership.voters, timeline.membership.voters]).toEqual([
      [1, 2, 3],
      [1, 2, 4],
    ]);
    const questions = buildPlaybackQuestions({ explained: timeline.explained, hereBefore: [] });
    expect(questions.filter(({ kind }) => kind === 'serves')).toMatchObject([
      { question: `Server ${follower} is unavailable. Can clients still write?`, right: 'Yes' },
    ]);
  });
});

describe('a server that restarts with other voters', () => {
  const stateOf = (state: 'LOOKING' | 'LEADING', voters: readonly number[]): ProbeEvent => ({
    topic: 'peer',
    type: 'state',
    state,
    cause: { kind: 'started' },
    voters: voters.map((voter) => sid(voter)),
  });

  it('changes the membership only once it leads, as after an offline recovery', () => {
    const events = [
      stateOf('LEADING', [1, 2, 3]),
      stateOf('LOOKING', [1]),
      stateOf('LEADING', [1]),
    ];
    const timeline = timelineOf(
      events.map((event, at) => ({ sid: sid(1), timeMs: at, wallTimeMs: at, sequence: at, event })),
    );
    expect([1, 2].map((atMs) => timeline.pictureAt(atMs).membership.voters)).toEqual([
      [1, 2, 3],
      [1],
    ]);
  });
});
