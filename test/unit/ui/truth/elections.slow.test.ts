/** What each view says about elections that are not ordinary. Every screen on the way is checked against the servers too. */

import { expect, test } from 'vitest';
import { type Case, checkCase, type TroubledRoom } from './troubledRoom.ts';

async function makeServer3Lead(room: TroubledRoom) {
  await room.order('crash 2', 2_000);
  await room.order('start 2', 2_000);
}

async function closeWinner(room: TroubledRoom, leader: number, winner: number) {
  room.close(leader);
  await room.untilState(winner, 'LEADING');
  await room.room.run(500);
  room.close(winner);
}

const CASES: Record<string, Case> = {
  'an ordinary failover gets no further explanation': {
    play: async (room) => room.close(2),
    headline:
      'Server 2 closed, and server 3 took over. The data is still there. The higher id broke a tie.',
    why: /^Server 3 won the votes of a quorum, at least 2 of the 3 servers\. Servers vote for the candidate with the newest log, so that no committed write is lost\.$/,
    events: ['Server 2, the leader, was closed', 'Server 3 took over in'],
    eventCount: 2,
  },
  'the lower id wins with the newer log': {
    async play(room) {
      await room.order('crash 3', 500);
      await room.write(1, 'missed');
      room.close(2);
      await room.order('start 3');
    },
    headline: 'The quorum is back, and server 1 is the leader. Its log was newer than server 3’s.',
    why: /no committed write is lost\.$/,
    candidates: [1, 3],
    events: ['Server 3 had started, and took part.'],
  },
  'a later epoch beats a higher zxid': {
    async play(room) {
      await room.strandWrite(2, 'partition 2 | 1 3');
      await room.untilState(3, 'LEADING');
      await room.untilState(2, 'LOOKING');
      await room.room.run(500);
      room.close(3);
      await room.room.run(500);
      await room.order('heal');
    },
    headline:
      /server 1 has won an election\. Server 2 rolled back the creation of \/ghost \(TRUNC\)\.$/,
    why: /A later epoch beats a higher zxid, because server 1 had been in that epoch.*Server 2 caught up by TRUNC\. .*\/ghost, which was never committed.*never committed \(TRUNC\)/,
    candidates: [1, 2],
  },
  'the logs differ only by sessions': {
    async play(room) {
      await room.order('crash 3', 500);
      await room.connect(1);
      room.close(2);
      await room.order('start 3');
    },
    headline: /Its log was newer than server 3’s/,
    why: /The logs of servers 1 and 3 differed only by sessions/,
  },
  'all are cut apart, and elect a leader after Heal': {
    async play(room) {
      await room.order('partition 1 | 2 | 3', 20_000);
      await room.order('heal');
    },
    headline: /^The network is healed, and server 3 has won an election\./,
    why: /^Server 3 won the votes/,
    candidates: [1, 2, 3],
    replay: ['Servers 1, 2 and 3 are all cut off from each other.'],
  },
  'the leader closes while a follower is cut off, which wins after Heal': {
    async play(room) {
      await room.order('partition 3 | 1 2', 2_000);
      room.close(2);
      await room.room.run(12_000);
      await room.order('heal');
    },
    headline:
      'The network is healed, and server 3 has won an election. Its log was as new as server 1’s, and its id is higher.',
    why: /^Server 3 won the votes/,
    candidates: [1, 3],
    events: ['The network was healed', 'Server 3 was elected.'],
  },
  'the old leader restarts during the vote, and wins again': {
    async play(room) {
      await makeServer3Lead(room);
      await room.setSlowMotion(true);
      await room.order('crash 3', 600);
      await room.order('start 3');
    },
    story: ['The votes are moving to server 2.', 'Server 3 wins: a new epoch begins.'],
    headline: /^Server 3 is the leader again\./,
  },
  'the old leader restarts just after the election, which is still announced': {
    async play(room) {
      await room.order('crash 2', 100);
      await room.order('start 2');
    },
    headline: 'Server 3 is the new leader. Server 2 is back, and follows it.',
  },
  'a leader that returns was not late for the election that its crash caused': {
    async play(room) {
      await makeServer3Lead(room);
      await room.order('crash 3', 5_000);
      await room.order('start 3');
    },
    headline: 'Server 2 is the leader. Server 3 is back, and follows it.',
    why: /^A server that finds a working leader joins it/,
  },
  'the winner closes before it has followers': {
    isSlow: true,
    play: (room) => closeWinner(room, 2, 3),
    headline: /^No quorum/,
    events: ['Servers 1 and 3 began looking', 'Server 3 was closed'],
    replay: ['Server 3 closes. It was about to lead, but had not begun to serve.'],
  },
  'the winner of five closes, and another wins': {
    servers: 5,
    isSlow: true,
    play: (room) => closeWinner(room, 3, 5),
    headline: /^Server 3 closed, and server 4 took over\./,
    candidates: [1, 2, 4],
    replay: ['Server 3 closes. It was the leader', 'Server 5 closes. It was about to lead'],
  },
  'a second tab closes during the vote': {
    isSlow: true,
    async play(room) {
      room.close(2);
      await room.room.run(2_500);
      room.close(3);
    },
    headline: /^No quorum/,
    events: ['Servers 1 and 3 began looking', 'Server 3 was closed'],
  },
  'the best log starts just after the vote, and rolls back': {
    async play(room) {
      await makeServer3Lead(room);
      await room.strandWrite(3, 'crash 1 2');
      await room.order('crash 3');
      await room.setSlowMotion(true);
      await room.order('start 1 2');
      await room.untilState(2, 'LEADING');
      await room.order('start 3');
    },
    headline: /server 2 is the leader\. Server 3 rolled back the creation of \/ghost \(TRUNC\)/,
    why: /Server 3 would have been a better candidate in the election, but came too late/,
    candidates: [1, 2],
    events: ['Servers 1 and 2 had started, and took part.', 'Server 3 caught up by TRUNC'],
    replay: [
      'Server 3 would be a better candidate, but comes too late.',
      'Server 3 starts and loads its data',
      'Server 2 tells server 3 to roll back',
    ],
  },
  'the highest id has slow links, and follows': {
    servers: 5,
    async play(room) {
      for (const sid of [1, 2, 4]) await room.order(`slow 5 ${sid} 600`);
      room.close(3);
    },
    headline: /^Server 3 closed, and server 4 took over\./,
    why: /Server 5 would have been a better candidate/,
    candidates: [1, 2, 4],
    replay: ['Server 5 would be a better candidate, but comes too late.'],
  },
  'the leader is frozen': {
    play: (room) => room.order('freeze 2'),
    headline: /^Server 2 froze, and server 3 took over\./,
  },
  'the frozen leader’s own tab announces its successor': {
    viewer: 2,
    play: (room) => room.order('freeze 2'),
    headline: /^Server 2 froze, and server 3 took over\./,
  },
  'the leader is cut off both ways': {
    play: (room) => room.order('partition 2 | 1 3'),
    headline: /^Server 2 was cut off, and server 3 took over\. The data is still there\./,
    replay: ['The network splits. Server 2 is cut off from the others.'],
  },
  'the leader’s tab closes behind a cut, so its followers wait for their timeout': {
    async play(room) {
      await room.order('partition 2 | 1 3', 500);
      room.close(2);
      await room.room.run(3_000);
      expect(room.read().headline).toBe('Server 2 shut down. Its followers have not noticed yet.');
    },
    headline: /^Server 2 closed, and server 3 took over\./,
  },
  'nobody hears the leader': {
    async play(room) {
      await room.order('hold 2 > 1');
      await room.order('hold 2 > 3');
    },
    headline: /^Server 2 was cut off, and server 3 took over\./,
  },
  'the leader hears nobody': {
    async play(room) {
      await room.order('hold 1 > 2', 20_000);
      await room.order('hold 3 > 2');
    },
    headline: /^Server 2 was cut off, and server 3 took over\./,
    replay: ['The link from server 3 to server 2 is cut.', 'Links that were cut already: 1→2'],
  },
  'the leader is on the small side of five': {
    servers: 5,
    play: (room) => room.order('partition 3 5 | 1 2 4'),
    headline:
      'Server 3 was cut off, and server 4 took over. It cannot reach servers 3 and 5. 3 of 5 servers are still a quorum.',
    why: /^Server 3 was the leader, but its side of the split has only 2 of the 5 voters/,
    candidates: [1, 2, 4],
  },
  'a later cut replaces the news of an election': {
    servers: 5,
    async play(room) {
      room.close(3);
      await room.room.run(2_000);
      await room.order('partition 2 | 1 4 5');
    },
    headline: /^Server 5 is the leader\. It cannot reach servers 2 and 3\./,
  },
  ...Object.fromEntries(
    [true, false].map((isSlow): [string, Case] => [
      `the leader is demoted${isSlow ? ' in slow motion' : ''}, and hands over`,
      {
        isSlow,
        play: (room) => room.order('demote 2'),
        headline: 'Server 1 is the new leader. The voters are now servers 1 and 3.',
        never: /are electing|won the election|wins|votes? for|votes are moving/,
        why: /no election is needed/,
        marks: ['Voters change', 'Server 1 takes over'],
      },
    ]),
  ),
  'a wiped server runs, but may not vote': {
    async play(room) {
      await room.order('wipe 3');
      room.close(2);
      await room.room.run(500);
      await room.order('start 3');
    },
    headline: /^No quorum\. 1 of 3 servers can vote\./,
    why: /^Server 3 runs, but may not vote/,
    events: ['Server 1 began looking', 'Server 3 was started again', 'Server 3 began looking'],
  },
  'a wiped server takes no part in the election that lets it in': {
    async play(room) {
      await room.order('wipe 3');
      room.close(2);
      await room.order('start 3', 2_000);
      await room.open(2);
    },
    headline: /^The quorum is back, and server 2 is the leader\./,
    events: ['Server 2 had started, and took part.'],
  },
  'all tabs close, and the best candidate reopens last': {
    async play(room) {
      for (const sid of [1, 3, 2]) room.close(sid);
      await room.open(1);
      room.watch(1);
      await room.open(2);
      await room.open(3);
    },
    headline: 'Server 2 is the leader. Server 3 is back, and follows it.',
    why: /^Server 3 would have been a better candidate/,
  },
  'a single voter elects itself': {
    servers: 1,
    async play(room) {
      await room.order('crash 1', 500);
      await room.order('start 1');
    },
    headline: 'The quorum is back, and server 1 is the leader.',
    why: /elects itself/,
  },
};

test.each(Object.entries(CASES))('%s', (_name, each) => checkCase(each));
