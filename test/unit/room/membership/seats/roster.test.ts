/** Which messages of a member a roster passes on, and when. */

import { describe, expect, it } from 'vitest';
import { SimClock, SimTime } from '../../../../../src/platform/sim/simClock.ts';
import {
  emptyRoomRecord,
  type RoomRecord,
} from '../../../../../src/room/membership/seats/bindings.ts';
import { LEGACY_HISTORY } from '../../../../../src/room/membership/seats/legacyRooms.ts';
import type {
  LinkSignal,
  RoomMessage,
  Seat,
} from '../../../../../src/room/membership/signalling/messages.ts';
import type { RoomMemory } from '../../../../../src/room/membership/seats/memory.ts';
import { RetryingMemory } from '../../../../../src/room/membership/seats/retryingMemory.ts';
import { Roster } from '../../../../../src/room/membership/seats/roster.ts';
import { VotingRight } from '../../../../../src/room/membership/invites/votingRight.ts';
import { TestBrowser, TestRoom, type TestTab } from '../testWorld.ts';
import { stateWith } from '../../memberStates.ts';

const OTHER = 'b'.repeat(32);
const CLAIMING: Seat = { kind: 'claiming', sid: 2, diskId: 'd'.repeat(32) };
const SEAT: Seat = { kind: 'holding', sid: 2, diskId: 'd'.repeat(32), generation: 1 };
const signal = (data: string): LinkSignal => ({ kind: 'webrtc', link: 'c'.repeat(32), data });

/** A roster that saves its memory when the test says so. */
function roster(onAdmitted = (): void => {}) {
  const passedOn: string[] = [];
  const sent: RoomMessage[] = [];
  const writes: (() => void)[] = [];
  let record: RoomRecord = {
    ...emptyRoomRecord(3),
    history: { id: LEGACY_HISTORY, isFounder: false },
  };
  const memory: RoomMemory = {
    get record() {
      return record;
    },
    update: (change) =>
      new Promise((resolve) => {
        writes.push(() => {
          record = change(record);
          resolve(record);
        });
      }),
  };
  const clock = new SimClock(new SimTime());
  const made = new Roster(
    'a'.repeat(32),
    3,
    new VotingRight({ room: 'test', secret: null }),
    (_to, message) => sent.push(message),
    new RetryingMemory(memory, clock, () => {}),
    clock,
    {
      changed: ({ admitted }) => {
        passedOn.push(admitted ? 'admitted' : 'seen');
        if (admitted) onAdmitted();
      },
      gone: () => {},
      link: (_member, { signal: { kind, ...rest } }) =>
        passedOn.push('data' in rest ? `${kind} ${rest.data}` : kind),
      clientLink: () => {},
      control: () => {},
      refused: () => {},
      problem: () => {},
    },
  );
  made.ledger.load();
  let last = 0;
  const hear = (message: RoomMessage, sequence = ++last) =>
    made.received({ from: OTHER, to: null, sequence, message }, 'broadcast');
  const admit = async (): Promise<void> => {
    for (const write of writes.splice(0)) write();
    await new Promise(setImmediate);
  };
  const state = (seat: Seat, sequence?: number) =>
    hear({ type: 'state', state: stateWith({ seat }), answer: false }, sequence);
  return { roster: made, passedOn, sent, hear, admit, state };
}

describe('signals for the link to a member', () => {
  it('wait until the member is admitted', async () => {
    const { passedOn, hear, admit, state } = roster();
    state(SEAT);
    for (const data of ['offer', 'candidate']) hear({ type: 'link', signal: signal(data) });
    expect(passedOn).toEqual(['seen']);
    await admit();
    expect(passedOn).toEqual(['seen', 'admitted', 'webrtc offer', 'webrtc candidate']);
    hear({ type: 'link', signal: signal('late') });
    expect(passedOn.at(-1)).toBe('webrtc late');
  });

  it('are dropped when the member has become another server meanwhile', async () => {
    const { passedOn, hear, admit, state } = roster();
    state(SEAT);
    hear({ type: 'link', signal: signal('offer') });
    state({ ...SEAT, sid: 3 });
    await admit();
    expect(passedOn).not.toContain('webrtc offer');
  });

  it('are limited to a number that no honest tab reaches', async () => {
    const { passedOn, hear, admit, state } = roster();
    state(SEAT);
    for (let count = 0; count < 1_000; count++) hear({ type: 'link', signal: signal('x') });
    await admit();
    expect(passedOn.filter((one) => one === 'webrtc x')).toHaveLength(64);
  });
});

describe('the state that a member reports', () => {
  it('is not replaced by an older one from a slower channel', async () => {
    const { roster: made, hear, admit, state } = roster();
    state(SEAT, 9);
    await admit();
    state(CLAIMING, 7);
    const { sid, diskId } = CLAIMING;
    const claim = { number: 1, sid, diskId, fresh: true, takeover: false, locked: true };
    hear({ type: 'claim', claim }, 8);
    expect(made.holderOf(2)?.tab).toBe(OTHER);
  });

  it('gets an answer from us if the member is new, since it may know an outdated state of ours', () => {
    const { sent, state } = roster();
    state(SEAT);
    state(SEAT);
    expect(sent).toEqual([expect.objectContaining({ type: 'state', answer: false })]);
  });

  it('is answered before we offer a link to a member that we were cut off from', async () => {
    const offer: RoomMessage = { type: 'link', signal: signal('offer') };
    const { roster: made, sent, state, admit } = roster(() => void sent.push(offer));
    state(SEAT);
    await admit();
    made.remove(OTHER, 'cutOff');
    sent.splice(0);
    state(SEAT);
    expect(sent.map(({ type }) => type)).toEqual(['state', 'link']);
  });

  it('is requested again when a member without a known seat wants a link', () => {
    const { sent, hear, state } = roster();
    state(CLAIMING);
    sent.splice(0);
    hear({ type: 'link', signal: { kind: 'ask' } });
    expect(sent).toEqual([expect.objectContaining({ type: 'state', answer: true })]);
  });
});

describe('a tab that says hello while another takes its seat', () => {
  it('learns who holds that seat, even if its own answer is slow', async () => {
    const room = new TestRoom(3, 1);
    const browser = new TestBrowser(3);
    browser.record = { ...browser.record, history: { id: LEGACY_HISTORY, isFounder: false } };
    const [first, second] = [room.open(browser), room.open(new TestBrowser(3))];
    first.roster.setSeat({ kind: 'claiming', sid: 1, diskId: 'd'.repeat(32) });
    // The seat is taken after the answer to the hello was sent, and before it is read.
    await room.clock.until(() => first.sealedSent.length > 1);
    first.roster.setSeat({ ...SEAT, sid: 1 });
    await room.clock.run(1_000);
    expect(second.roster.holderOf(1)).not.toBeNull();
  });
});

describe('a tab that is gone', () => {
  it.each([
    ['closed', 'said goodbye', (tab: TestTab) => tab.close()],
    ['closed', 'was closed before it could say goodbye', (tab: TestTab) => tab.cutShort()],
    ['crashed', 'said nothing', (tab: TestTab) => tab.crash()],
  ])('is %s if it %s', async (how, _what, go) => {
    const room = new TestRoom(3, 1);
    const browser = new TestBrowser(3);
    const [first, second] = [room.open(browser), room.open(browser)];
    await room.clock.run(1_000);
    go(second);
    await room.clock.run(100);
    // The browser releases its lock.
    first.roster.remove(second.signalling.tab, 'crashed');
    expect(first.departures).toEqual([how]);
  });

  it('is crashed if it said that it is leaving, and stayed', async () => {
    const room = new TestRoom(3, 1);
    const browser = new TestBrowser(3);
    const [first, second] = [room.open(browser), room.open(browser)];
    await room.clock.run(1_000);
    second.roster.sayLeaving();
    await room.clock.run(11_000);
    first.roster.remove(second.signalling.tab, 'crashed');
    expect(first.departures).toEqual(['crashed']);
  });
});

describe('a state that arrives after its tab has left', () => {
  it.each([true, false])('is ignored after a goodbye (the tab was known: %s)', (wasKnown) => {
    const { roster: made, hear, state } = roster();
    if (wasKnown) state(CLAIMING, 1);
    hear({ type: 'goodbye' }, 3);
    state(SEAT, 2);
    expect(made.members.size).toBe(0);
  });

  it.each([
    ['is ignored if the goodbye came over the peer link', 'closed', false],
    ['brings back a tab that was only cut off', 'cutOff', true],
  ] as const)('%s', (_, how, isBack) => {
    const { roster: made, hear, state } = roster();
    state(CLAIMING);
    hear({ type: 'leaving' });
    made.remove(OTHER, how);
    state(SEAT);
    expect(made.members.has(OTHER)).toBe(isBack);
  });
});
