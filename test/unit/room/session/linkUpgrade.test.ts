/** How the links between the tabs of one browser move to WebRTC. */

import { describe, expect, it } from 'vitest';
import { SimClock, SimTime } from '../../../../src/platform/sim/simClock.ts';
import type { Seat, ServerReport } from '../../../../src/room/membership/signalling/messages.ts';
import type { RosterEntry } from '../../../../src/room/membership/seats/roster.ts';
import type { ChannelKind } from '../../../../src/room/membership/signalling/signalling.ts';
import { LinkManager } from '../../../../src/room/session/linkManager.ts';
import type { LinkKind, PeerLinkHandler } from '../../../../src/room/transport/peerLink.ts';
import { VotingRight } from '../../../../src/room/membership/invites/votingRight.ts';
import { reportWith, stateWith } from '../memberStates.ts';

const SERVING: ServerReport = reportWith({ epoch: '2' });
const LOOKING: ServerReport = { ...SERVING, state: 'LOOKING', serving: false };

const seatOf = (sid: number): Seat => ({ kind: 'holding', sid, diskId: `d${sid}`, generation: 1 });

const member = (
  sid: number,
  report: ServerReport | null,
  via: ChannelKind = 'broadcast',
  seat = seatOf(sid),
): RosterEntry => ({
  tab: `tab ${sid}`,
  state: stateWith({ seat, report }),
  reach: new Set([via]),
  mayVote: true,
  isViewer: false,
  admitted: true,
  silent: false,
  heardMs: 0,
  helloCount: 0,
  isForeign: false,
});

describe('the links of server 3', () => {
  function link(via: ChannelKind) {
    const tab = { reasons: [] as string[] };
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
      isShutOut: () => false,
      isVoter: () => true,
      signal: () => {},
      incoming: () => ({ message: () => {}, closed: () => {} }),
      linkChanged: (_tab, _sid, _state, _via, reason) => tab.reasons.push(reason),
      goodbye: () => {},
      reported: () => {},
      control: () => {},
      tab: 'tab 3',
      right: new VotingRight({ room: 'test', secret: null }),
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

  it('within its browser start on BroadcastChannels, and move to WebRTC at once', () => {
    const { made, inUse, tried } = link('broadcast');
    expect(tried()).toEqual(['broadcast', 'broadcast', 'webrtc', 'webrtc']);
    made[2]?.handler.up();
    expect(inUse()).toEqual(['webrtc', 'broadcast']);
    made[3]?.handler.up();
    expect(inUse()).toEqual(['webrtc', 'webrtc']);
  });

  it('give a busy tab twelve seconds to complete the first WebRTC attempt', () => {
    const { tab, time, made, inUse } = link('broadcast');
    time.runFor(11_999);
    made[2]?.handler.up();
    time.runFor(1);
    expect(inUse()).toEqual(['webrtc', 'broadcast']);
    expect(tab.reasons.at(-1)).toBe('WebRTC could not connect within 12 s');
  });

  it('do not give up the first WebRTC attempt while keep-alives are late', () => {
    const { time, made, inUse } = link('broadcast');
    for (let count = 0; count < 10; count++) {
      time.runFor(2_500);
      made[0]?.handler.control('null');
    }
    made[2]?.handler.up();
    expect(inUse()).toEqual(['webrtc', 'broadcast']);
  });

  it('retry WebRTC ten seconds after it has failed', () => {
    const { time, made, tried } = link('broadcast');
    for (const index of [2, 3]) made[index]?.handler.hopeless('no network');
    time.runFor(9_999);
    expect(tried()).toHaveLength(4);
    time.runFor(1);
    expect(tried().slice(4)).toEqual(['webrtc', 'webrtc']);
  });

  it('stay on a BroadcastChannel if WebRTC fails, and report why', () => {
    const { tab, links, made, inUse, tried } = link('broadcast');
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
