/** The diagnosis and the replay of logs in which the members change. */

import { describe, expect, it } from 'vitest';
import { logMessagesFor } from '../../../../src/cli/logMessages.ts';
import { Membership } from '../../../../src/events/recording/membership.ts';
import { Timeline } from '../../../../src/events/model/timeline/timeline.ts';
import type {
  Finding,
  Incident,
  IncidentInputFile,
} from '../../../../src/extras/diagnose/incident.ts';
import { IncidentHost } from '../../../../src/extras/diagnose/incidentHost.ts';
import { recorded } from '../../events/simulatedEvents.ts';
import {
  reconfig,
  reconfigurable,
  untilVoters,
  voterLines,
} from '../../platform/sim/traps/reconfigScene.ts';
import { file, read, serverLog, START } from './serverLogs.ts';
import { wordExplanation } from '../../../../src/events/narration/sentences/explanationText.ts';

type Lines = readonly string[];

const [ONE = [], TWO = [], THREE = []] = START;
const LATER = '03:30:00.000 INFO Committing global session 0x100000000000009';

const activates = (time: string): Lines => [
  `${time}.100 WARN Restarting Leader Election`,
  `${time}.110 WARN Clobbering already-set QuorumCnxManager (restarting leader election?)`,
];

const losesLearner = (time: string, learner: number): string =>
  `${time} ERROR [LearnerHandler-/10.0.0.${learner}:400${learner}] Unexpected exception in LearnerHandler: | java.io.EOFException: null`;

const configWithFour = (path: string, role: string): IncidentInputFile =>
  file(
    path,
    [1, 2, 3, 4]
      .map((id) => `server.${id}=zk${id}:2888:3888:${id === 4 ? role : 'participant'};2181\n`)
      .join(''),
  );

/** Diagnoses the log of follower 2 alone. */
async function diagnoseTwo(lines: Lines, files: readonly IncidentInputFile[]): Promise<Finding> {
  const log = file('zk2.log', serverLog(2, [...TWO, ...lines]));
  return (await new IncidentHost().read([log, ...files], () => {})).finding;
}

function replayOf({ members, film }: Incident): Timeline {
  const membership = new Membership(members?.voters ?? [], members);
  const timeline = new Timeline({ self: 0, membership });
  for (const batch of film) timeline.add(batch);
  return timeline;
}

describe('a leader that removes itself and is then stopped', () => {
  const handsOver = [...activates('03:10:00'), '03:10:00.120 WARN Suggested leader: 2'];
  const stopsFollowing =
    '03:10:00.130 WARN Exception when following the leader | java.lang.Exception: changes proposed in reconfig';
  const rejoins = [
    '03:10:00.300 INFO FOLLOWING',
    '03:10:00.700 INFO Learner received UPTODATE message',
  ];
  const readLogs = (): Promise<Incident> =>
    read(
      [...ONE, ...handsOver, stopsFollowing, ...rejoins, LATER],
      [
        ...TWO,
        ...handsOver,
        stopsFollowing,
        '03:10:00.200 INFO LEADING',
        '03:10:00.400 INFO [LearnerHandler-/10.0.0.1:4001] Follower sid: 1 : info : zk1:2888:3888:participant;0.0.0.0:2181',
        '03:10:00.400 INFO [LearnerHandler-/10.0.0.3:4003] Follower sid: 3 not in the current config 100000005',
        '03:10:00.600 INFO Have quorum of supporters, sids: [[1, 2]]; starting up and setting last processed zxid: 0x200000000',
        losesLearner('03:12:00.000', 3),
        LATER,
      ],
      [
        ...THREE,
        ...handsOver,
        losesLearner('03:10:00.140', 1),
        '03:10:00.200 INFO Shutdown called. For the reason Not sufficient followers synced, only synced with sids: [ [] ]',
        ...rejoins,
      ],
    );

  it('is no outage', async () => {
    expect((await readLogs()).finding).toMatchObject({
      outcome: 'nothingWrong',
      summary: expect.stringContaining('After 1 reconfiguration, the voters were servers 1 and 2.'),
    });
  });

  it('is replayed as a handover to the new voters', async () => {
    const timeline = replayOf(await readLogs());
    const { membership, members, servers } = timeline.pictureAt(Infinity);
    expect([...servers.keys()].toSorted()).toEqual([1, 2]);
    expect(timeline.options.membership.voters).toEqual([1, 2, 3]);
    expect([membership.voters, members.standingOf(3)]).toEqual([[1, 2], 'removed']);
    expect(timeline.reasonsUntil(Infinity).map((why) => wordExplanation(why).sentence)).toContain(
      'Server 1 began following server 2 under the new configuration, without an election.',
    );
  });
});

describe('one log with a closed election connection', () => {
  const closes = (peer: number, own: number): string =>
    `03:10:00.000 WARN Connection broken for id ${peer}, my id = ${own} | java.io.EOFException: null`;
  const causesOf = async (myid: number, lines: Lines) =>
    (await new IncidentHost().read([file('zk.log', serverLog(myid, lines))], () => {})).finding
      .causes;
  const voteOfOne =
    '03:05:00.000 INFO Notification: my state:FOLLOWING; n.sid:1, n.state:LOOKING, n.leader:1, n.round:0x1, n.peerEpoch:0x0, n.zxid:0x0';

  it('names another follower, unless that one opens a session later', async () => {
    const lines = [...TWO, voteOfOne, closes(1, 2)];
    expect(await causesOf(2, lines)).toMatchObject([{ kind: 'stoppedServer' }]);
    expect(await causesOf(2, [...lines, LATER])).toEqual([]);
  });

  it('does not name an observer, whose return only the leader logs', async () => {
    const joined = '03:05:00.000 INFO Follower sid: 4 : info : zk4:2888:3888:observer';
    expect(await causesOf(2, [...TWO, joined, closes(4, 2)])).toEqual([]);
  });

  it.each([
    ['no configuration', null, []],
    ['an observer’s line', 'observer', []],
    ['a voter’s line', 'participant', ['stoppedServer']],
  ])('names a server known by its sessions only if it votes: %s', async (_, role, kinds) => {
    const session = '03:05:00.000 INFO Committing global session 0x400000000000001';
    const files = role === null ? [] : [configWithFour('zoo.cfg', role)];
    const { causes, outcome } = await diagnoseTwo([session, closes(4, 2), LATER], files);
    expect(causes.map(({ kind }) => kind)).toEqual(kinds);
    expect(outcome).not.toBe('nothingWrong');
  });
});

describe('a follower that hears from a server outside its configuration', () => {
  const complains = (time: string, peer = 4): string =>
    `${time}.000 WARN Invalid server id: ${peer}`;
  const added = [complains('03:09:00'), ...activates('03:10:00')];
  const dynamicFile = (role: string) => configWithFour('zoo.cfg.dynamic.100000005', role);

  it.each([
    ['may have added it', []],
    ['has made it a voter', [dynamicFile('participant')]],
    ['has made it an observer', [dynamicFile('observer')]],
  ])('blames nobody if a later change %s', async (_, files) => {
    expect((await diagnoseTwo([...added, LATER], files)).outcome).toBe('nothingWrong');
  });

  it.each([
    ['no change follows', [...activates('03:08:00'), complains('03:09:00')], []],
    ['it is still unknown after the change', [...added, complains('03:11:00')], []],
    [
      'the change added another server',
      [complains('03:08:00', 5), ...added],
      [dynamicFile('participant')],
    ],
  ])('reports different lists if %s', async (_, lines, files) => {
    expect((await diagnoseTwo(lines, files)).causes).toMatchObject([{ kind: 'wrongMembers' }]);
  });

  it('reports different lists if the leader already counted it as a member', async () => {
    const { finding } = await read(
      ONE,
      [...TWO, complains('03:09:00', 1), ...activates('03:10:00')],
      THREE,
    );
    expect(finding.causes).toMatchObject([{ kind: 'wrongMembers' }]);
  });
});

it('a reconfiguration does not excuse a server that dies just after it', async () => {
  const { finding } = await read(
    [...ONE, ...activates('03:10:00')],
    [...TWO, ...activates('03:10:00'), LATER],
    [...THREE, ...activates('03:10:00'), losesLearner('03:10:03.000', 1), LATER],
  );
  expect(finding.causes).toMatchObject([{ kind: 'stoppedServer', servers: [1] }]);
});

describe('a follower that stops after a change that the logs do not describe', () => {
  const logs = [
    [...ONE, ...activates('03:10:00')],
    [...TWO, ...activates('03:10:00'), LATER],
    [...THREE, ...activates('03:10:00'), losesLearner('03:12:00.000', 1), LATER],
  ];
  const readWith = (...voters: readonly number[]): Promise<Incident> =>
    new IncidentHost().read(
      [
        ...logs.map((lines, at) => file(`zk${at + 1}.log`, serverLog(at + 1, lines))),
        file(
          'zk3/zoo.cfg.dynamic.100000005',
          voters.map((id) => `server.${id}=zk${id}:2888:3888:participant;2181\n`).join(''),
        ),
      ],
      () => {},
    );

  it('is only a possible cause', async () => {
    expect((await read(...logs)).finding.causes).toMatchObject([
      {
        kind: 'stoppedServer',
        certainty: 'possible',
        against: [{ text: expect.stringContaining('zoo.cfg.dynamic') }],
      },
    ]);
  });

  it('is no cause if the dynamic file shows that it was removed', async () => {
    expect((await readWith(2, 3)).finding.outcome).toBe('nothingWrong');
  });

  it('is a likely cause if the dynamic file still lists it', async () => {
    expect((await readWith(1, 2, 3)).finding.causes).toMatchObject([
      { kind: 'stoppedServer', certainty: 'likely' },
    ]);
  });
});

it('follows the members in the logs of tabkeeper server', async () => {
  const ensemble = await reconfigurable();
  const records = recorded(ensemble);
  ensemble.start(ensemble.addServer());
  await ensemble.untilServing();
  await reconfig(ensemble, 1, { joiningServers: voterLines(4), leavingServers: '3' });
  await untilVoters(ensemble, [1, 2, 4]);
  await ensemble.simulation.sleep(10_000);
  await ensemble.stop(3);
  await ensemble.simulation.sleep(40_000);
  await reconfig(ensemble, 1, { leavingServers: '1' });
  await untilVoters(ensemble, [2, 4]);
  const files = ensemble.sids.map((server) => {
    const lines = records
      // The scene abandons its clients, so their sessions expire.
      .filter(({ sid, event }) => sid === server && event.topic !== 'session')
      .flatMap(({ event, timeMs }) =>
        logMessagesFor(event, server).map(
          ({ level, source, text }) =>
            `${new Date(Date.UTC(2026, 11, 22) + timeMs).toISOString()} ${level} [myid:${server}] ${source}: ${text}\n`,
        ),
      );
    return file(`zk${server}.log`, lines.join(''));
  });
  const incident = await new IncidentHost().read(files, () => {});
  expect(incident.finding).toMatchObject({
    outcome: 'nothingWrong',
    summary: expect.stringContaining('After 2 reconfigurations, the voters were servers 2 and 4.'),
  });
  const timeline = replayOf(incident);
  const memberships = timeline.explained.map(({ atMs }) => {
    const { voters, next } = timeline.pictureAt(atMs).membership;
    return next === null ? voters.join() : `${voters.join()} to ${next.voters.join()}`;
  });
  expect([...new Set(memberships)]).toEqual([
    '1,2,3',
    '1,2,3 to 1,2,4',
    '1,2,4',
    '1,2,4 to 2,4',
    '2,4',
  ]);
});
