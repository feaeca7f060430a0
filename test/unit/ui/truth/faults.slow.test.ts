/** What each view says about a fault and its end. Every screen on the way is checked against the servers too. */

import { expect, test } from 'vitest';
import { sessionIdToString } from '../../../../src/core/wire/ids.ts';
import { describeStep } from '../../../../src/ui/panels/guide/hintSteps.ts';
import { summarizeFaults } from '../../../../src/ui/views/cluster/faults.ts';
import { type Case, checkCase, TroubledRoom } from './troubledRoom.ts';

/** The faults last that long, and a client writes halfway if `isWriting`. */
const healAfter =
  (durationMs: number, lines: string | string[], isWriting = false) =>
  async (room: TroubledRoom) => {
    for (const line of [lines].flat()) await room.order(line);
    await room.room.run(durationMs / 2);
    if (isWriting) await room.write(1, 'during');
    await room.room.run(durationMs / 2);
    await room.order('heal');
  };

const UNNOTICED = {
  why: /^A server notices silence only when a timeout/,
  never: /caught up|is back|joining/,
};
const SHORT_FREEZE = 'The freeze of server 3 was shorter than the timeout, so no role changed.';
const CAUGHT_UP = {
  headline: /Server 3 caught up by DIFF\. It received the creation of \/during\.$/,
  why: /^A server that joins tells the leader its last zxid/,
  never: /shorter than the timeout/,
};
const UNCHANGED = { headline: /^Server 2 is the leader\. A majority saved the creation of/ };

async function sessionOn(room: TroubledRoom, sid: number) {
  const { sessionId } = await room.connect(sid);
  return sessionIdToString(sessionId);
}

const CASES: Record<string, Case> = {
  'a slow disk changes nothing': { play: healAfter(2_000, 'disk 3 slow', true), ...UNCHANGED },
  'a full disk stops its server': {
    play: healAfter(2_000, 'disk 3 full', true),
    headline: /Server 3 missed it/,
    events: ['Server 3 had a disk error (full). No space', 'Server 3 stopped'],
    cards: [/FOLLOWING/, /LEADING/, /^Stopped: was a follower$/],
  },
  'a full disk stops the leader': {
    play: healAfter(2_000, 'disk 2 full', true),
    story: ['Server 2 stopped, and server 3 took over'],
    events: ['Server 2 had a disk error (full). No space', 'Server 3 took over'],
  },
  'two full disks end the quorum': {
    viewer: 2,
    async play(room) {
      for (const sid of [1, 3]) await room.order(`disk ${sid} full`);
      await room.write(2, 'during');
    },
    headline: /^No quorum\. A server with a full disk cannot vote\. Press Heal\./,
    cards: [/^Stopped: was a follower$/, /LOOKING/, /^Stopped: was a follower$/],
  },
  'a clock is an hour ahead': {
    async play(room) {
      await room.order('clock 3 +3600000', 500);
      const { faults } = room.page(1).read().snapshot.room;
      expect(summarizeFaults(faults)).toMatchObject([
        { text: 'Server 3 has its clock 1 hour ahead' },
      ]);
    },
    ...UNCHANGED,
    events: ['You set the clock of server 3 ahead by 1 hour.'],
  },
  'a link is slow': { play: healAfter(5_000, 'slow 2 3 2000', true), ...UNCHANGED },
  'a link is so slow that the leader drops its follower': {
    play: healAfter(20_000, 'slow 2 3 6000'),
    never: /shorter than the timeout/,
    events: ['Server 3 lost its leader', 'Server 3 caught up'],
  },
  'a follower crashes and restarts': { play: healAfter(1_000, 'crash 3', true), ...CAUGHT_UP },
  'one command crashes the leader and a follower': {
    play: (room) => room.order('crash 2 3'),
    headline: /^No quorum/,
    events: ['You crashed server 2', 'Server 1 began looking'],
  },
  'a follower loses power': { play: healAfter(1_000, 'powerOff 3', true), ...CAUGHT_UP },
  'the leader gets its power back before the timeout': {
    play: healAfter(2_000, 'powerOff 2'),
    headline: /^Server 3 is the new leader\./,
    never: /Server 2 is the leader|shorter than the timeout/,
  },
  'a follower is wiped': {
    play: healAfter(1_000, 'wipe 3'),
    headline: /Server 3 caught up by SNAP/,
  },
  'the wipe of the leader takes longer than the election': {
    async play(room) {
      Object.assign(room.room.browsers[0] ?? {}, { storeMs: 300 });
      await room.order('wipe 2');
    },
    headline: /server 3 took over/,
    events: ['You wiped the disk of server 2', 'Server 3 took over'],
  },
  'a follower is frozen briefly': {
    play: healAfter(2_000, 'freeze 3'),
    headline: `Server 2 is the leader. ${SHORT_FREEZE}`,
    ...UNNOTICED,
  },
  'the briefly frozen server’s own tab says the same': {
    viewer: 3,
    play: healAfter(2_000, 'freeze 3'),
    headline: `Server 2 is the leader. ${SHORT_FREEZE}`,
    ...UNNOTICED,
  },
  'the leader is frozen briefly': {
    play: healAfter(2_000, 'freeze 2'),
    headline: /The freeze of server 2 was shorter than the timeout/,
    ...UNNOTICED,
  },
  'a brief freeze does not repeat an earlier catch-up': {
    async play(room) {
      await healAfter(0, 'crash 3', true)(room);
      await room.room.run(3_000);
      room.headlines.length = 0;
      await healAfter(2_000, 'freeze 3')(room);
    },
    headline: `Server 2 is the leader. ${SHORT_FREEZE}`,
    ...UNNOTICED,
  },
  'a freeze outlasts the timeout': { play: healAfter(20_000, 'freeze 3', true), ...CAUGHT_UP },
  'the long frozen server’s own tab says the same': {
    viewer: 3,
    play: healAfter(20_000, 'freeze 3'),
    headline: 'Server 2 is the leader. Server 3 is back, and follows it.',
    why: /^A server that finds a working leader joins it/,
    never: /shorter than the timeout/,
  },
  'a follower is cut off briefly': {
    play: healAfter(2_000, 'partition 3 | 1 2'),
    headline:
      'Server 2 is the leader. The network is healed. The cut from the leader was shorter than the timeout, so no role changed.',
    ...UNNOTICED,
  },
  'a tab that has only the faults of the past does not take a cut for a short one': {
    async play(room) {
      await healAfter(20_000, 'partition 3 | 1 2')(room);
      await room.room.run(3_000);
      await room.open(4, { getsPast: false });
      room.watch(4);
    },
    headline: /^Server 2 is the leader\. The network is healed\. Every voter is in sync with it\.$/,
  },
  'a long cut between two followers was not shorter than any timeout': {
    play: healAfter(20_000, 'hold 1 3'),
    headline: 'Server 2 is the leader. The network is healed. Every voter is in sync with it.',
    never: /shorter than the timeout/,
  },
  'a cut outlasts the timeout': {
    play: healAfter(20_000, 'partition 3 | 1 2', true),
    ...CAUGHT_UP,
  },
  'only the link to the leader is held': {
    play: healAfter(20_000, 'hold 2 3', true),
    ...CAUGHT_UP,
  },
  'a timed freeze of the leader ends by itself': {
    async play(room) {
      void room.page(1).tab.seated.control.fault('freeze 2', 15_000);
      await room.room.run(10_000);
    },
    story: ['Server 2 froze, and server 3 took over', 'Server 2 is back, and follows it'],
    never: /shorter than the timeout/,
  },
  'a crash and a cut end together': {
    play: healAfter(1_000, ['crash 3', 'partition 3 | 1 2'], true),
    ...CAUGHT_UP,
  },
  'a server that was cut off is closed before Heal': {
    async play(room) {
      await room.order('partition 3 | 1 2', 2_000);
      room.close(3);
      await room.room.run(1_000);
      await room.order('heal');
    },
    headline:
      'Server 2 is the leader. The network is healed. Every running voter is in sync with it.',
    why: /^Server 2 won the votes/,
  },
  'a frozen server’s tab is closed': {
    async play(room) {
      await room.order('freeze 3', 2_000);
      room.close(3);
    },
    headline: /^Server 2 is the leader\. Server 3 is down\./,
  },
  'a read-only server joins the leader that it had lost': {
    isReadOnly: true,
    play: healAfter(25_000, 'partition 3 | 1 2'),
    events: ['Server 3 became read-only', 'Server 3 left read-only mode. It has found a leader.'],
  },
  'a read-only server becomes the leader': {
    isReadOnly: true,
    play: healAfter(25_000, 'partition 1 | 2 | 3'),
    headline: /server 3 has won an election/,
    events: ['Server 3 left read-only mode. It has become the leader.'],
  },
  'a client is cut off, and no server notices': {
    play: async (room) => healAfter(2_000, `cut ${await sessionOn(room, 3)}`)(room),
    ...UNCHANGED,
    never: /shorter than the timeout|caught up/,
  },
  'a session outlives the crash of its server, or expires': {
    async play(room) {
      await sessionOn(room, 3);
      await healAfter(40_000, 'crash 3', true)(room);
    },
    ...CAUGHT_UP,
  },
};

test.each(Object.entries(CASES))('%s', (_name, each) => checkCase(each));

test('the hint asks for Heal, and not for Start, while the disk is full', async () => {
  const room = await TroubledRoom.open({});
  await room.order('disk 3 full');
  await room.write(1, 'during');
  await room.room.run(2_000);
  const view = { right: 'control', mayEdit: true, hasDemo: false, isInFrame: () => false } as const;
  const readHints = () =>
    (['return', 'succession'] as const).map(
      (step) => describeStep(step, { ...view, snapshot: room.page(1).read().snapshot })?.text,
    );
  const healFirst = 'Its disk is full. Press Heal below the diagram, and then Start on its card.';
  expect(readHints()).toEqual([healFirst, healFirst]);
  await room.order('heal', 1_000);
  expect(readHints()).toEqual([
    'First create a znode that it will miss. Then start it.',
    'It is not running. Press Start on its card.',
  ]);
});
