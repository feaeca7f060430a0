/** Writes logs as Apache ZooKeeper does, for tests. */

import { IncidentHost } from '../../../../src/extras/diagnose/incidentHost.ts';
import type { IncidentInputFile, Incident } from '../../../../src/extras/diagnose/incident.ts';

/** `03:12:00.000 WARN  message`, with the lines of a stack trace after ` | `. */
type Line = string;

/** In the layout that ZooKeeper has by default. */
export function serverLog(myid: number, lines: readonly Line[]): string {
  return lines.map((line) => `${entry(myid, line)}\n`).join('');
}

function entry(myid: number, line: Line): string {
  const [time = '', level = '', ...words] = line.split(/ +/);
  const [message = '', ...trace] = words.join(' ').split(' | ');
  const thread =
    /^\[(.*?)\] /.exec(message)?.[1] ?? `QuorumPeer[myid=${myid}]/0:0:0:0:0:0:0:0:2181`;
  const text = message.replace(/^\[.*?\] /, '');
  const first = `2026-12-22 ${time.replace('.', ',')} [myid:${myid}] - ${level.padEnd(5)} [${thread}:Class@12] - ${text}`;
  return [first, ...trace].join('\n');
}

export const file = (path: string, text: BlobPart): IncidentInputFile => ({
  path,
  content: new Blob([text]),
});

/** Reads one log for each server, in the order of their numbers. */
export const read = (...logs: readonly (readonly Line[])[]): Promise<Incident> =>
  new IncidentHost().read(
    logs.map((lines, at) => file(`zk${at + 1}.log`, serverLog(at + 1, lines))),
    () => {},
  );

/** The lines of three servers that start and elect server 3, which has a session of server 1. */
export const START: readonly (readonly Line[])[] = [
  [
    '03:00:00.000 INFO Starting quorum peer, myid=1',
    '03:00:00.100 INFO tickTime set to 2000',
    '03:00:00.100 INFO syncLimit set to 5',
    '03:00:01.000 INFO LOOKING',
    '03:00:01.100 INFO New election. My id = 1, proposed zxid=0x0',
    vote('03:00:01.200', 1, 1),
    vote('03:00:01.300', 3, 3),
    vote('03:00:01.400', 1, 3),
    '03:00:01.600 INFO FOLLOWING',
    '03:00:02.100 INFO Getting a diff from the leader 0x0',
    '03:00:02.500 INFO Learner received UPTODATE message',
    '03:00:05.000 INFO Committing global session 0x100000000000001',
  ],
  [
    '03:00:00.000 INFO Starting quorum peer, myid=2',
    '03:00:01.000 INFO LOOKING',
    '03:00:01.100 INFO New election. My id = 2, proposed zxid=0x0',
    vote('03:00:01.200', 2, 2),
    vote('03:00:01.300', 3, 3),
    vote('03:00:01.400', 2, 3),
    '03:00:01.600 INFO FOLLOWING',
    '03:00:02.100 INFO Getting a diff from the leader 0x0',
    '03:00:02.500 INFO Learner received UPTODATE message',
    '03:00:05.000 INFO Committing global session 0x100000000000001',
  ],
  [
    '03:00:00.000 INFO Starting quorum peer, myid=3',
    '03:00:01.000 INFO LOOKING',
    '03:00:01.100 INFO New election. My id = 3, proposed zxid=0x0',
    vote('03:00:01.200', 3, 3),
    vote('03:00:01.300', 1, 1),
    vote('03:00:01.400', 2, 3),
    '03:00:01.600 INFO LEADING',
    '03:00:02.000 INFO [LearnerHandler-/10.0.0.1:4001] Follower sid: 1 : info : zk1:2888:3888:participant',
    '03:00:02.000 INFO [LearnerHandler-/10.0.0.2:4002] Follower sid: 2 : info : zk2:2888:3888:participant',
    '03:00:02.050 INFO [LearnerHandler-/10.0.0.1:4001] Sending DIFF zxid=0x0 for peer sid: 1',
    '03:00:02.050 INFO [LearnerHandler-/10.0.0.2:4002] Sending DIFF zxid=0x0 for peer sid: 2',
    '03:00:02.400 INFO Have quorum of supporters, sids: [[1, 3],[1, 3]]; starting up and setting last processed zxid: 0x100000000',
    '03:00:05.000 INFO Committing global session 0x100000000000001',
  ],
];

export function vote(time: string, peer: number, leader: number): Line {
  return `${time} INFO [WorkerReceiver[myid=1]] Notification: my state:LOOKING; n.sid:${peer}, n.state:LOOKING, n.leader:${leader}, n.round:0x1, n.peerEpoch:0x0, n.zxid:0x0, message format version:0x2, n.config version:0x0`;
}
