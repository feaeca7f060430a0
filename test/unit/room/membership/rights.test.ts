/** The rights in a room's link. Editing a link or repeating others' messages gives a tab no more. */

import { describe, expect, it } from 'vitest';
import { newRoomLink } from '../../../../src/room/membership/invites/control.ts';
import {
  toObserverLink,
  withoutControl,
} from '../../../../src/room/membership/invites/invitations.ts';
import {
  formatRoomLink,
  parseRoomLink,
  getRoomRight,
  type RoomLink,
} from '../../../../src/room/membership/invites/roomLink.ts';
import type { SeatRequest } from '../../../../src/room/membership/seats/claimSeat.ts';
import { TestBrowser, testRandom, TestRoom, type TestTab } from './testWorld.ts';

async function seat(
  room: TestRoom,
  tab: TestTab,
  wanted: Partial<SeatRequest> = {},
): Promise<TestTab> {
  await room.clock.run(100);
  tab.claim(wanted);
  await room.clock.until(() => tab.result !== null);
  await room.clock.run(100);
  return tab;
}

/** A room with its opener as server 1 and a guest as server 2. */
async function twoServers() {
  const room = new TestRoom(3, 1, newRoomLink(3, testRandom(7)));
  const opener = await seat(room, room.open(new TestBrowser(3)));
  const guest = await seat(room, room.open(new TestBrowser(3), withoutControl(room.link)));
  return { room, opener, guest };
}

const lastOrder = (tab: TestTab): string =>
  tab.controlHeard.findLast((text) => text.includes('"order"')) ?? '';

const edited = (link: RoomLink, edit: (text: string) => string): RoomLink => {
  const parsed = parseRoomLink(edit(formatRoomLink(link)));
  if (parsed.kind !== 'room') throw new Error('the edited link cannot be read');
  return parsed.link;
};

describe('a link for observers', () => {
  it('still only watches when the word observer is deleted from it', async () => {
    const { room } = await twoServers();
    const link = edited(toObserverLink(room.link), (text) => text.replace('&observer', ''));
    expect(getRoomRight(link)).toBe('watch');
    const tab = await seat(room, room.open(new TestBrowser(3), link));
    expect(tab.result).toMatchObject({ kind: 'refused' });
  });

  it('is refused when it asks for a voting seat, with the reason', () => {
    const link = formatRoomLink(toObserverLink(newRoomLink(3, testRandom(7))));
    expect(parseRoomLink(link.replace('observer', 'sid=3'))).toMatchObject({
      kind: 'bad',
      flaws: [{ kind: 'mayNotVote', value: '3' }],
    });
  });

  it('gives no vote to a program that claims one anyway', async () => {
    const { room, opener } = await twoServers();
    const tab = await seat(room, room.open(new TestBrowser(3), toObserverLink(room.link)), {
      sid: 3,
      observer: false,
    });
    expect(tab.result).toMatchObject({ kind: 'refused' });
    tab.roster.setSeat({ kind: 'holding', sid: 3, diskId: 'd'.repeat(32), generation: 1 });
    await room.clock.run(100);
    expect(opener.roster.holderOf(3)).toBeNull();
    expect(opener.problems.join()).toContain('its link does not let it vote');
  });

  it('cannot control the room, with no secret or with an invented one', async () => {
    const { room, opener } = await twoServers();
    const secret = { right: 'control', seed: new Uint8Array(16) } as const;
    for (const changes of [toObserverLink(room.link), { secret }]) {
      const tab = room.open(new TestBrowser(3), changes);
      await room.clock.run(100);
      const answer = tab.control.fault('stop 1');
      await room.clock.run(100);
      expect(await answer).toContain('does not let it control the room');
    }
    expect(opener.carriedOut).toEqual([]);
  });
});

describe('control of the room', () => {
  it('needs more than a link that only votes', async () => {
    const { room, opener, guest } = await twoServers();
    expect(guest.sid).toBe(2);
    expect(await guest.control.fault('stop 1')).toContain('does not let it control the room');
    const done = opener.control.fault('stop 2');
    await room.clock.run(100);
    expect(await done).toBeNull();
    expect(guest.carriedOut).toEqual(['stop 2']);
  });

  it('names the existing servers when a command has a wrong number', async () => {
    const { opener } = await twoServers();
    expect(await opener.control.fault('stop 4')).toContain(
      'there is no server 4: this ensemble has 1 to 3',
    );
    expect(await opener.control.fault('stop 3')).toContain('Server 3 is not in the room');
  });

  it('refuses to wipe disks without which no leader could be elected', async () => {
    const { opener, guest } = await twoServers();
    expect(await opener.control.fault('wipe 1 2')).toContain('must keep their data');
    expect([...opener.carriedOut, ...guest.carriedOut]).toEqual([]);
  });

  it('cannot be gained by repeating a recorded command to another tab', async () => {
    const { room, opener, guest } = await twoServers();
    void opener.control.fault('stop 2');
    await room.clock.run(100);
    const recorded = lastOrder(guest);
    expect(recorded).toContain('stop');
    const spectator = await seat(room, room.open(new TestBrowser(3), toObserverLink(room.link)));
    for (const { signalling } of [guest, opener]) {
      spectator.roster.sendControl(signalling.tab, recorded);
    }
    await room.clock.run(100);
    expect(guest.carriedOut).toEqual(['stop 2']);
    expect(opener.carriedOut).toEqual([]);
  });

  it('cannot be gained by changing the text of a recorded command', async () => {
    const { room, opener, guest } = await twoServers();
    void opener.control.fault('stop 2');
    await room.clock.run(100);
    const recorded = lastOrder(guest);
    const nonce = /nonce\\":\\"([0-9a-f]+)/.exec(recorded)?.[1] ?? 'none';
    const forged = recorded.replace(nonce, 'f'.repeat(32));
    opener.roster.sendControl(guest.signalling.tab, forged);
    await room.clock.run(100);
    expect(forged).not.toBe(recorded);
    expect(lastOrder(guest)).toBe(forged);
    expect(guest.carriedOut).toEqual(['stop 2']);
  });
});

describe('a closed room', () => {
  it('refuses new tabs, and lets earlier ones back in', async () => {
    const { room, opener, guest } = await twoServers();
    await opener.control.setRoomClosed(true);
    await room.clock.run(100);
    const newcomer = await seat(room, room.open(new TestBrowser(3)));
    expect(newcomer.result).toMatchObject({
      kind: 'refused',
      reason: expect.stringContaining('closed to newcomers') as string,
    });
    guest.close();
    const again = await seat(room, room.open(guest.browser, withoutControl(room.link)));
    expect(again.sid).toBe(2);
  });

  it('can be opened for good: repeating the old command does not close it again, and a late tab learns its state', async () => {
    const { room, opener, guest } = await twoServers();
    await opener.control.setRoomClosed(true);
    await room.clock.run(100);
    const closed = guest.controlHeard.findLast((text) => text.includes('"door"')) ?? '';
    await opener.control.setRoomClosed(false);
    await room.clock.run(100);
    opener.roster.sendControl(guest.signalling.tab, closed);
    await room.clock.run(100);
    expect(guest.control.isRoomClosed).toBe(false);
    await opener.control.setRoomClosed(true);
    const late = room.open(new TestBrowser(3));
    await room.clock.run(100);
    expect(late.control.isRoomClosed).toBe(true);
  });
});

describe('a link from before rooms had rights', () => {
  const OLD = '#room=rMrJ2xYq&servers=3&key=AAAAAAAAAAAAAAAAAAAAAA';

  it('still votes, and cannot control the room', async () => {
    const parsed = parseRoomLink(OLD);
    if (parsed.kind !== 'room') throw new Error('an old link cannot be read');
    const room = new TestRoom(3, 1, parsed.link);
    const first = await seat(room, room.open(new TestBrowser(3)));
    const second = await seat(room, room.open(new TestBrowser(3)));
    expect([first.sid, second.sid]).toEqual([1, 2]);
    expect(await second.control.fault('stop 1')).toContain('does not let it control the room');
    expect(first.carriedOut).toEqual([]);
  });
});

describe('a bridge', () => {
  it('appears in every tab, even in later ones, and leaves when a user who controls the room sends it away', async () => {
    const { room, opener, guest } = await twoServers();
    const bridge = room.open(new TestBrowser(3), toObserverLink(room.link), 'laptop');
    const later = room.open(new TestBrowser(3));
    await room.clock.run(100);
    const [seen] = opener.control.bridges;
    if (seen === undefined) throw new Error('nobody sees the bridge');
    expect(seen.host).toBe('laptop');
    for (const tab of [guest, later]) expect(tab.control.bridges).toEqual([seen]);

    expect(await guest.control.sendAway(seen)).toContain('does not let it control the room');
    expect(bridge.carriedOut).toEqual([]);
    const answer = opener.control.sendAway(seen);
    await room.clock.run(100);
    expect(await answer).toBeNull();
    expect(bridge.carriedOut).toEqual(['leave']);

    bridge.close();
    await room.clock.run(100);
    opener.control.membersChanged();
    expect(opener.control.bridges).toEqual([]);
  });
});
