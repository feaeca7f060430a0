/** A page that has the room key but not `vote` gets nothing of a server but what a client gets. */

import { expect, test, vi } from 'vitest';
import { VotingRight } from '../../../../src/room/membership/invites/votingRight.ts';
import { askFourLetterWord } from '../../../../src/client/fourLetterWord.ts';
import { openViewedRoom } from './viewedRoom.ts';

test.each(['election', 'quorum'] as const)(
  'a viewer cannot connect to the %s port',
  async (port) => {
    const { room, addViewer, leader } = await openViewedRoom();
    const viewer = await addViewer();
    await room.until(() => viewer.isReading, 10_000);
    const accept = vi.spyOn(leader().server, 'accept');
    const closed = vi.fn<() => void>();
    viewer.session.links.dial(leader().seated.sid, port, { message: () => {}, closed });
    await room.run(2_000);
    expect(closed).toHaveBeenCalledOnce();
    expect(accept).not.toHaveBeenCalled();
  },
);

test('a tab with a made-up secret gets no observer’s seat', async () => {
  const { room } = await openViewedRoom();
  const tab = room.open(room.addBrowser(), {
    observer: true,
    secret: { right: 'vote', seed: new Uint8Array(16) },
  });
  await room.run(30_000);
  expect(tab.isServing).toBe(false);
  expect(room.tabs.filter(({ session }) => session.links.linked().has(tab.id))).toEqual([]);
});

/** The new tab's announced proof is valid, as a copied one would be. Only `forge` says what else it gets wrong. */
async function joinWithValidAnnouncement(
  blocksWebRtc: boolean,
  forge: (right: VotingRight, isPoser: (id: string) => boolean) => void,
) {
  const { room } = await openViewedRoom();
  room.network.hasFallbacks = true;
  const browser = Object.assign(room.addBrowser(), { blocksWebRtc });
  const proofFor = vi.spyOn(VotingRight.prototype, 'proofFor');
  const tab = room.open(browser, { observer: true });
  await room.until(() => proofFor.mock.calls.some(([id]) => id === tab.id), 10_000);
  // The first call with the new tab's id is its own.
  const right = proofFor.mock.contexts[proofFor.mock.calls.findIndex(([id]) => id === tab.id)];
  proofFor.mockRestore();
  forge(right as VotingRight, (id) => id === tab.id);
  await room.run(30_000);
  return tab;
}

test.each([
  ['WebRTC', false],
  ['the relay', true],
])(
  'over %s, an observer with vote serves, and one with only a copied announcement gets no link',
  async (_via, blocksWebRtc) => {
    expect((await joinWithValidAnnouncement(blocksWebRtc, () => {})).isServing).toBe(true);
    const poser = await joinWithValidAnnouncement(blocksWebRtc, (right, isPoser) => {
      // It accepts the others' signals, and can only guess the proofs of its own.
      const prove = right.proveSignal.bind(right);
      right.proveSignal = (from, to, signal) =>
        isPoser(from) ? '0'.repeat(32) : prove(from, to, signal);
    });
    expect(poser.sid).toBe(4);
    expect(poser.session.links.linked().size).toBe(0);
  },
);

test('a tab that takes over a voter’s relayed link cannot use it with the room key', async () => {
  const poser = await joinWithValidAnnouncement(true, (right) =>
    Object.defineProperty(right, 'relayKey', { value: undefined }),
  );
  expect(poser.sid).toBe(4);
  expect(poser.session.links.linked().size).toBe(0);
});

test.each(['dump', 'hash'])('%s is answered only to a client with vote', async (word) => {
  const { addViewer, voters, finish, connect } = await openViewedRoom();
  // `hash` has nothing to print before 128 transactions.
  const zk = connect(voters[0]);
  await finish(Promise.all(Array.from({ length: 130 }, () => zk.setData('/', ''))));
  const ask = ({ present }: (typeof voters)[0]) =>
    finish(askFourLetterWord(present.clientWorld, 'tab-2', word));
  expect(await ask(await addViewer())).toContain('is not executed because it ignores ACLs');
  for (const voter of voters) expect(await ask(voter)).not.toContain('not executed');
});
