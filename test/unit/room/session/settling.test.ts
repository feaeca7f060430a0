/** When the servers of a browser count as settling, and how their links wait for that. */

import { describe, expect, it } from 'vitest';
import { SimClock, SimTime } from '../../../../src/platform/sim/simClock.ts';
import type { Seat, ServerReport } from '../../../../src/room/membership/messages.ts';
import type { RosterEntry } from '../../../../src/room/membership/roster.ts';
import type { ChannelKind } from '../../../../src/room/membership/signalling.ts';
import { LinkManager } from '../../../../src/room/session/linkManager.ts';
import { Settling } from '../../../../src/room/session/settling.ts';
import type { LinkKind, PeerLinkHandler } from '../../../../src/room/transport/peerLink.ts';

const SERVING: ServerReport = { state: 'FOLLOWING', serving: true, zxid: '0', epoch: '2' };
const LOOKING: ServerReport = { ...SERVING, state: 'LOOKING', serving: false };

const seatOf = (sid: number): Seat => ({ kind: 'holding', sid, diskId: `d${sid}`, generation: 1 });

const member = (
  sid: number,
  report: ServerReport | null,
  via: ChannelKind = 'broadcast',
  seat = seatOf(sid),
): RosterEntry => ({
  tab: `tab ${sid}`,
  state: { servers: 3, seat, report },
  reach: new Set([via]),
  admitted: true,
  silent: false,
});

/** Server 1 of three. */
const rosterOf = (report: ServerReport, ...members: readonly RosterEntry[]) => ({
  seat: seatOf(1),
  report,
  members: new Map(members.map((each) => [each.tab, each])),
  voters: { sids: [1, 2, 3] },
});

describe('settling', () => {
  it.each([
    [true, 'a quorum is electing', rosterOf(LOOKING, member(2, LOOKING, 'server'))],
    [true, 'another tab is not serving yet', rosterOf(SERVING, member(2, LOOKING))],
    [
      true,
      'another tab has no seat',
      rosterOf(LOOKING, member(2, null, 'broadcast', { kind: 'none' })),
    ],
    [
      true,
      'another tab is in an old epoch',
      rosterOf(SERVING, member(2, { ...SERVING, epoch: '1' })),
    ],
    [false, 'all serve or are stopped', rosterOf(SERVING, member(2, SERVING), member(3, null))],
    [false, 'no quorum is running', rosterOf(LOOKING, member(2, null))],
    [false, 'the late tab is in another browser', rosterOf(SERVING, member(2, LOOKING, 'server'))],
    [
      false,
      'the late tab is silent',
      rosterOf(SERVING, member(2, SERVING), { ...member(3, LOOKING), silent: true }),
    ],
  ])('is %s if %s', (expected, _name, roster) => {
    const settling = new Settling(new SimClock(new SimTime()), () => {});
    settling.update(roster);
    expect(settling.isActive).toBe(expected);
  });

  it('ends after six seconds, and starts again only with the next election', () => {
    const time = new SimTime();
    let endedCount = 0;
    const settling = new Settling(new SimClock(time), () => endedCount++);
    const electing = rosterOf(LOOKING, member(2, LOOKING));
    settling.update(electing);
    time.runFor(6_000);
    settling.update(electing);
    expect([settling.isActive, endedCount]).toEqual([false, 1]);
    settling.update(rosterOf(SERVING, member(2, SERVING)));
    settling.update(electing);
    expect(settling.isActive).toBe(true);
  });
});

describe('the links of server 3', () => {
  function link(via: ChannelKind) {
    const tab = { isSettling: true, reasons: [] as string[] };
    const made: { readonly kind: LinkKind; readonly handler: PeerLinkHandler }[] = [];
    const time = new SimTime();
    const links = new LinkManager({
      clock: new SimClock(time),
      makeLink: (kind, _id, _opens, handler) => {
        made.push({ kind, handler });
        return {
          kind,
          pipeCount: 0,
          movable: new Map(),
          begun: true,
          open: () => ({ send: () => {}, close: () => {} }),
          sendControl: () => {},
          sendEvents: () => true,
          closeEvents: () => {},
          signal: () => {},
          close: () => {},
        };
      },
      newLinkId: () => `link ${made.length}`,
      isVoter: () => true,
      isSettling: () => tab.isSettling,
      signal: () => {},
      incoming: () => ({ message: () => {}, closed: () => {} }),
      linkChanged: (_tab, _sid, _state, _via, reason) => tab.reasons.push(reason),
      goodbye: () => {},
      reported: () => {},
      events: () => {},
    });
    links.setSid(3);
    for (const sid of [1, 2]) links.memberChanged(member(sid, LOOKING, via));
    for (const { handler } of [...made]) handler.up();
    const inUse = () => ['tab 1', 'tab 2'].map((other) => links.linkTo(other)?.via);
    return { tab, time, links, made, inUse, tried: () => made.map(({ kind }) => kind) };
  }

  it('to other browsers start with WebRTC', () => {
    expect(link('server').tried()).toEqual(['webrtc', 'webrtc']);
  });

  it('within its browser start on BroadcastChannels, and move to WebRTC one by one after settling', () => {
    const { tab, links, made, inUse, tried } = link('broadcast');
    links.tick(LOOKING);
    expect(tried()).toEqual(['broadcast', 'broadcast']);
    tab.isSettling = false;
    links.tick(SERVING);
    links.tick(SERVING);
    expect(tried()).toEqual(['broadcast', 'broadcast', 'webrtc']);
    made[2]?.handler.up();
    expect(inUse()).toEqual(['webrtc', 'broadcast']);
    made[3]?.handler.up();
    expect(inUse()).toEqual(['webrtc', 'webrtc']);
  });

  it('wait for their turn, however long that takes', () => {
    const { tab, time, links, tried } = link('broadcast');
    time.runFor(11_000);
    expect(tried()).toEqual(['broadcast', 'broadcast']);
    tab.isSettling = false;
    links.upgradeNext();
    expect(tried()).toEqual(['broadcast', 'broadcast', 'webrtc']);
  });

  it('retry WebRTC ten seconds after it has failed', () => {
    const { tab, time, links, made, tried } = link('broadcast');
    tab.isSettling = false;
    links.upgradeNext();
    made[2]?.handler.hopeless('no network');
    time.runFor(9_999);
    expect(tried()).toHaveLength(3);
    time.runFor(1);
    expect(tried()).toEqual(['broadcast', 'broadcast', 'webrtc', 'webrtc']);
  });

  it('stay on a BroadcastChannel if WebRTC fails, and report why', () => {
    const { tab, links, made, inUse, tried } = link('broadcast');
    tab.isSettling = false;
    for (const index of [2, 3]) {
      links.tick(SERVING);
      made[index]?.handler.hopeless('no network');
    }
    links.tick(SERVING);
    expect(tried()).toHaveLength(4);
    expect(inUse()).toEqual(['broadcast', 'broadcast']);
    expect(tab.reasons.at(-1)).toBe('no network');
  });
});
