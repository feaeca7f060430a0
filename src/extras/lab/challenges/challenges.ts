/**
 * The challenges, which each `chapter.json` lists by id. This file holds only data, so a page can list them without loading the
 * simulator.
 */

import type { Challenge } from './challenge.ts';

export const CHALLENGES: readonly Challenge[] = [
  {
    id: 'one-cut',
    name: 'One cut',
    task: 'Stop this cluster with a single partition, so that no client can write for 3 seconds.',
    hint: 'A leader needs more than half of the four servers. How can you split them so that no side has that many?',
    explanation:
      'With two servers on each side, neither side has a majority, so both stop. Four servers tolerate no more failures than three.',
    faultLimit: 1,
    bestFaultCount: 1,
    voters: 4,
    script: [[0, 'start 1 2 3 4']],
  },
  {
    id: 'observers',
    name: 'Three left, but no quorum',
    task: 'Servers 4 and 5 are observers. Keep three of the five servers running, but make writes impossible for 3 seconds.',
    hint: 'Only servers 1, 2 and 3 vote. Which two servers matter most?',
    explanation:
      'Observers do not vote. One voter out of three is not a majority, however many observers are running.',
    faultLimit: 2,
    bestFaultCount: 2,
    voters: 3,
    observers: 2,
    script: [[0, 'start 1 2 3 4 5']],
  },
  {
    id: 'all-crash',
    name: 'Crash them all',
    task: 'Alice writes twice a second. Crash every server once, without any of her writes going unanswered.',
    hint: 'Pause between two of her writes. While time is paused, you can crash and restart all three.',
    explanation:
      'A committed write is on the disks of a majority, and disks survive a crash. Only a write in flight can be lost.',
    faultLimit: 3,
    bestFaultCount: 3,
    voters: 3,
    script: [
      [0, 'start 1 2 3'],
      [300, 'client Alice 1'],
      [400, 'load Alice /load 500'],
    ],
  },
  {
    id: 'two-leaders',
    name: 'Two leaders',
    task: 'Make two servers believe that they lead at the same time, with neither of them frozen.',
    hint: 'A partitioned leader notices its timeout. Which fault keeps a server from noticing anything?',
    explanation:
      'A frozen server does not notice that time has passed. The old leader may still believe it leads, but without a majority it cannot commit a write.',
    faultLimit: 1,
    bestFaultCount: 1,
    voters: 3,
    script: [
      [0, 'start 1 2 3'],
      [350, 'client Alice 2'],
    ],
  },
  {
    id: 'read-the-past',
    name: 'Read the past',
    task: 'Have Alice change /hello and get her reply. Then make Bob read the old value.',
    hint: 'Bob reads from server 1. Hold the link that brings it new writes.',
    explanation:
      'A server answers reads from its own memory, which may lag behind. A client that needs the latest value calls sync first.',
    faultLimit: 1,
    bestFaultCount: 0,
    voters: 3,
    script: [
      [0, 'start 1 2 3'],
      [300, 'client Alice 3'],
      [310, 'client Bob 1'],
      [400, 'create Alice /hello 41'],
    ],
  },
  {
    id: 'lost-tail',
    name: 'Logged, then dropped',
    task: 'Make a server log one of Alice’s writes and drop it later.',
    hint: 'Cut the leader off before Alice writes. Heal the network once the others have a new leader.',
    explanation:
      'One disk is not a majority. The others continued without this write, and a server that rejoins adopts the new leader’s history.',
    faultLimit: 2,
    bestFaultCount: 1,
    voters: 3,
    script: [
      [0, 'start 1 2 3'],
      [300, 'client Alice 3'],
      [400, 'create Alice /hello 41'],
    ],
  },
  {
    id: 'two-owners',
    name: 'One lock, two owners',
    task: 'Alice holds /lock. Make Bob acquire it while Alice still believes that she holds it.',
    hint: 'Clients can be frozen too. Alice’s session expires after 4 seconds.',
    explanation:
      'A session expires when its client is silent for too long, and a paused client does not notice. The resource that the lock protects must therefore reject the old owner.',
    faultLimit: 3,
    bestFaultCount: 1,
    voters: 3,
    script: [
      [0, 'start 1 2 3'],
      [300, 'client Alice 1'],
      [310, 'client Bob 2'],
      [400, 'create Alice /lock Alice ephemeral'],
    ],
  },
  {
    id: 'first-leader',
    name: 'The lowest id leads',
    task: 'Server 3 leads, because the highest id wins a tie. Make server 1 the leader.',
    hint: 'Give server 1 a write that server 2 does not have, then force an election.',
    explanation:
      'The id only breaks ties between equal logs. A server with one more write than the others wins.',
    faultLimit: 2,
    bestFaultCount: 1,
    voters: 3,
    script: [
      [0, 'start 1 2 3'],
      [300, 'client Alice 1'],
      [400, 'create Alice /hello 41'],
    ],
  },
  {
    id: 'no-answer',
    name: 'Committed without a reply',
    task: 'Make one of Alice’s writes succeed without her getting a reply.',
    hint: 'Pause, have Alice write, and step forward until the leader has the request. Her reply has to pass through server 2.',
    explanation:
      'A missing reply does not mean that the write failed. A client that lost its connection must check before it retries.',
    faultLimit: 1,
    bestFaultCount: 1,
    voters: 3,
    script: [
      [0, 'start 1 2 3'],
      [300, 'client Alice 2'],
      [400, 'create Alice /hello 41'],
    ],
  },
  {
    id: 'lost-write',
    name: 'Lose a committed write',
    task: 'Server 2 was down when Alice’s write of 42 to /hello was committed. Get a leader elected that does not have this write.',
    hint: 'Servers 1 and 3 have the write. What if one of them forgot it, and then voted with server 2?',
    explanation:
      'ZooKeeper’s guarantee holds only as long as disks keep their data. A voter that rejoins with an empty disk can give an outdated server a majority.',
    faultLimit: 2,
    bestFaultCount: 1,
    voters: 3,
    script: [
      [0, 'start 1 2 3'],
      [300, 'client Alice 3'],
      [400, 'crash 2'],
      [450, 'create Alice /hello 42'],
    ],
  },
];
