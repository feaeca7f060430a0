import { beforeEach, describe, expect, it } from 'vitest';
import { LinkPair, type LinkState } from '../../../../src/room/transport/linkPair.ts';
import type {
  LinkKind,
  PeerLink,
  PeerLinkHandler,
  RefusedLink,
} from '../../../../src/room/transport/peerLink.ts';
import type { PipeHandler } from '../../../../src/room/transport/pipe.ts';
import type { LinkSignal } from '../../../../src/room/membership/signalling/messages.ts';
import { SimClock, SimTime } from '../../../../src/platform/sim/simClock.ts';

const TICK_MS = 500;
const OFFER = '{"type":"offer"}';
const ANSWER = '{"type":"answer"}';

/** Two tabs of one browser under virtual time; the first has the higher sid, so that it opens the link. */
class TwoTabs {
  readonly time = new SimTime();
  readonly first: Tab = new Tab(this, true, () => this.second);
  readonly second: Tab = new Tab(this, false, () => this.first);
  /** Delay before a tab reads a signal, as on a busy page. */
  signalMs = 1;
  /** Selects the signals to lose. */
  loses: (signal: LinkSignal) => boolean = () => false;
  webRtcWorks = false;
  /** How long WebRTC needs to connect when it works. */
  webRtcMs = 0;
  relayWorks = false;
  sameBrowser = true;
  /** Why the browsers refuse WebRTC connections; null: they allow them. */
  refusal: string | null = null;
  /** When the tabs tried WebRTC. */
  readonly triedMs: number[] = [];
  linkCount = 0;

  run(durationMs: number): void {
    this.time.runFor(durationMs);
  }

  bothUp(withinMs: number): boolean {
    const isUp = ({ pair }: Tab): boolean => pair.state === 'up';
    return this.time.runUntil(() => isUp(this.first) && isUp(this.second), withinMs);
  }
}

class Tab {
  readonly pair: LinkPair;
  readonly reported: LinkState[] = [];
  readonly reasons: string[] = [];
  readonly links = new Map<string, TestLink>();
  /** True: every signal and byte from or to this tab is lost. */
  cutOff = false;
  readonly #tabs: TwoTabs;
  readonly #clock: SimClock;
  readonly #other: () => Tab;

  constructor(tabs: TwoTabs, opens: boolean, other: () => Tab) {
    this.#tabs = tabs;
    this.#clock = new SimClock(tabs.time);
    this.#other = other;
    this.pair = new LinkPair(opens, {
      clock: this.#clock,
      newLinkId: () => `link ${++tabs.linkCount}`,
      signal: (signal) => this.#signal(signal),
      makeLink: (kind, id, first, handler) => this.#makeLink(kind, id, first, handler),
      minTimeoutMs: () => 2_000,
      sameBrowser: () => tabs.sameBrowser,
      incoming: () => ({ message: () => {}, closed: () => {} }),
      control: () => {},
      events: () => {},
      changed: (state, _via, reason) => {
        this.reported.push(state);
        this.reasons.push(reason);
      },
    });
    this.#tick();
  }

  /** Opens a socket. `reason` says why it ended, once it has. */
  dial(): { reason: string | null } {
    const socket: { reason: string | null } = { reason: null };
    this.pair.dial('election', { message: () => {}, closed: (reason) => (socket.reason = reason) });
    return socket;
  }

  /** Acts on the other end of the link, if it exists and can be reached. */
  atOther(id: string, action: (link: TestLink) => void): void {
    this.#clock.after(1, () => {
      const link = this.#other().links.get(id);
      if (link !== undefined && !this.cutOff && !this.#other().cutOff) action(link);
    });
  }

  /** Connects a link after the time that WebRTC needs, if it works at all. */
  connects(link: TestLink): void {
    const { webRtcWorks, webRtcMs } = this.#tabs;
    if (webRtcWorks) this.#clock.after(webRtcMs, () => link.connected());
  }

  #signal(signal: LinkSignal): void {
    if (this.cutOff || this.#tabs.loses(signal)) return;
    this.#clock.after(this.#tabs.signalMs, () => {
      if (!this.#other().cutOff) this.#other().pair.signalled(signal);
    });
  }

  #makeLink(
    kind: LinkKind,
    id: string,
    first: boolean,
    handler: PeerLinkHandler,
  ): PeerLink | RefusedLink {
    if (kind === 'webrtc') this.#tabs.triedMs.push(this.#clock.now());
    if (kind === 'webrtc' && this.#tabs.refusal !== null) return { refused: this.#tabs.refusal };
    const link = new TestLink(this, kind, id, handler);
    this.links.set(id, link);
    if (kind === 'relay') {
      if (!this.#tabs.relayWorks) return { refused: 'there is no room server' };
      // Up as soon as both ends are there.
      this.atOther(id, (other) => {
        other.handler.up();
        this.#clock.after(1, () => handler.up());
      });
    }
    if (kind === 'webrtc' && first) this.#clock.soon(() => handler.signal(OFFER));
    return link;
  }

  #tick(): void {
    this.#clock.after(TICK_MS, () => {
      this.pair.tick('', this.#clock.now());
      this.#tick();
    });
  }
}

class TestLink implements PeerLink {
  readonly begun = false;
  readonly movable = new Map<number, never>();
  readonly kind: LinkKind;
  readonly handler: PeerLinkHandler;
  readonly #tab: Tab;
  readonly #id: string;
  readonly #sockets = new Set<PipeHandler>();

  constructor(tab: Tab, kind: LinkKind, id: string, handler: PeerLinkHandler) {
    this.#tab = tab;
    this.kind = kind;
    this.#id = id;
    this.handler = handler;
  }

  get pipeCount(): number {
    return this.#sockets.size;
  }

  open(_port: string, handler: PipeHandler) {
    this.#sockets.add(handler);
    this.#tab.atOther(this.#id, (other) =>
      other.#sockets.add({ message: () => {}, closed: () => {} }),
    );
    return { send: () => {}, close: () => void this.#sockets.delete(handler) };
  }

  sendControl(text: string): void {
    this.#tab.atOther(this.#id, ({ handler }) => handler.control(text));
  }

  sendEvents(): boolean {
    return false;
  }

  closeEvents(): void {}

  /** Answers an offer. Whether the two then connect is decided elsewhere. */
  signal(data: string): void {
    if (data === OFFER) this.handler.signal(ANSWER);
    this.#tab.connects(this);
  }

  connected(): void {
    this.handler.up();
    this.#tab.atOther(this.#id, ({ handler }) => handler.up());
  }

  close(): void {
    this.#tab.links.delete(this.#id);
    const sockets = [...this.#sockets];
    this.#sockets.clear();
    for (const { closed } of sockets) closed('the link was closed');
  }
}

describe('a link between two tabs of one browser', () => {
  let tabs: TwoTabs;
  beforeEach(() => {
    tabs = new TwoTabs();
  });

  it('comes up even if a busy tab reads signals four seconds late', () => {
    tabs.signalMs = 4_000;
    tabs.first.pair.connect();
    expect(tabs.bothUp(20_000)).toBe(true);
    tabs.run(5_000);
    expect(tabs.first.pair.via).toBe('broadcast');
    expect(tabs.second.pair.state).toBe('up');
  });

  it('uses WebRTC even if a busy tab reads the offer two seconds late', () => {
    tabs.webRtcWorks = true;
    tabs.signalMs = 2_000;
    tabs.first.pair.connect();
    expect(tabs.bothUp(5_000)).toBe(true);
    expect(tabs.first.pair.via).toBe('webrtc');
  });

  it('comes up even if the first answer to a BroadcastChannel is lost', () => {
    let answers = 0;
    tabs.loses = ({ kind }) => kind === 'broadcastReady' && ++answers === 1;
    tabs.first.pair.connect();
    expect(tabs.bothUp(6_000)).toBe(true);
    expect(answers).toBe(2);
  });

  it('is reported down and opened again if it is lost while waiting for a better one', () => {
    tabs.first.pair.connect();
    expect(tabs.bothUp(5_000)).toBe(true);
    // Until the timeout has shrunk to its minimum.
    tabs.run(15_000);
    tabs.second.cutOff = true;
    tabs.run(2_500);
    expect(tabs.first.reported.slice(-3)).toEqual(['silent', 'down', 'connecting']);
    tabs.second.cutOff = false;
    expect(tabs.bothUp(10_000)).toBe(true);
  });

  it('closes its sockets when the other tab has lost it and offers a new one', () => {
    tabs.webRtcWorks = true;
    tabs.first.pair.connect();
    expect(tabs.bothUp(5_000)).toBe(true);
    const socket = tabs.second.dial();
    tabs.webRtcWorks = false;
    tabs.loses = ({ kind }) => kind === 'end' || kind === 'webrtc';
    for (const { handler } of tabs.first.links.values()) handler.closed('the network is gone');
    tabs.time.runUntil(() => tabs.second.pair.via === 'broadcast', 10_000);
    expect(socket.reason).toBe('the link was closed');
  });

  it('moves to WebRTC as soon as that works, and keeps its sockets', () => {
    tabs.first.pair.connect();
    expect(tabs.bothUp(5_000)).toBe(true);
    const socket = tabs.second.dial();
    tabs.webRtcWorks = true;
    expect(tabs.time.runUntil(() => tabs.second.pair.via === 'webrtc', 15_000)).toBe(true);
    tabs.run(5_000);
    expect(tabs.first.pair.via).toBe('webrtc');
    expect(socket.reason).toBeNull();
  });

  it('is connecting as soon as one tab asks for it, and down only when it is lost', () => {
    const { first, second } = tabs;
    tabs.webRtcWorks = true;
    second.pair.connect();
    expect(second.pair.state).toBe('connecting');
    expect(tabs.bothUp(10_000)).toBe(true);
    first.cutOff = true;
    expect(tabs.time.runUntil(() => second.pair.state === 'down', 10_000 + TICK_MS)).toBe(true);
  });

  it('is reported down at once, even if it came up during a long pause between attempts', () => {
    const { first, second } = tabs;
    tabs.sameBrowser = false;
    first.pair.connect();
    // Until this tab has just begun one of its long pauses.
    tabs.run(20_000);
    tabs.time.runUntil(() => second.pair.state === 'connecting', 30_000);
    tabs.time.runUntil(() => second.pair.state === 'down', 10_000);
    tabs.webRtcWorks = true;
    first.pair.networkChanged();
    expect(tabs.bothUp(100)).toBe(true);
    for (const { handler } of second.links.values()) handler.closed('the network is gone');
    expect(second.reported.at(-1)).toBe('down');
    expect(second.reasons.at(-1)).toBe('the network is gone');
  });

  it('is requested until the other tab hears the request', () => {
    let lost = 0;
    tabs.webRtcWorks = true;
    tabs.loses = ({ kind }) => kind === 'ask' && ++lost <= 3;
    tabs.second.pair.connect();
    expect(tabs.bothUp(10_000)).toBe(true);
  });

  it('stays closed after a change of network if no tab has asked for it', () => {
    tabs.first.pair.networkChanged();
    tabs.second.pair.networkChanged();
    tabs.run(10_000);
    expect(tabs.triedMs).toEqual([]);
  });
});

describe('a link between two browsers', () => {
  let tabs: TwoTabs;
  beforeEach(() => {
    tabs = new TwoTabs();
    tabs.sameBrowser = false;
    tabs.relayWorks = true;
  });
  const bothVia = (kind: LinkKind): boolean =>
    tabs.first.pair.via === kind && tabs.second.pair.via === kind;

  it('goes through the room server within a second when WebRTC fails', () => {
    tabs.first.pair.connect();
    expect(tabs.bothUp(1_000)).toBe(true);
    expect(bothVia('relay')).toBe(true);
    tabs.run(60_000);
    expect(bothVia('relay')).toBe(true);
    expect(tabs.first.reported).toEqual(['connecting', 'up']);
    // The tabs keep trying WebRTC, with growing pauses.
    expect(tabs.triedMs.length).toBeGreaterThan(4);
    expect(tabs.triedMs.length).toBeLessThan(10);
  });

  it('uses the room server too if the other tab asks for the link, or the browser refuses WebRTC', () => {
    tabs.refusal = 'too many connections';
    tabs.second.pair.connect();
    expect(tabs.bothUp(1_000)).toBe(true);
    expect(bothVia('relay')).toBe(true);
  });

  it('never uses the room server when WebRTC connects in time', () => {
    const signals: string[] = [];
    tabs.loses = ({ kind }) => signals.push(kind) < 0;
    tabs.webRtcWorks = true;
    tabs.webRtcMs = 400;
    tabs.first.pair.connect();
    tabs.run(10_000);
    expect(bothVia('webrtc')).toBe(true);
    expect(signals).not.toContain('relay');
  });

  it.for([650, 695, 698, 699, 700, 701, 702, 703, 704, 705, 706, 710, 1_500])(
    'moves to WebRTC without interruption when WebRTC takes %i ms to connect',
    (webRtcMs) => {
      tabs.webRtcWorks = true;
      tabs.webRtcMs = webRtcMs;
      tabs.first.pair.connect();
      expect(tabs.bothUp(3_000)).toBe(true);
      tabs.run(3_000);
      expect(bothVia('webrtc')).toBe(true);
      expect([...tabs.first.reported, ...tabs.second.reported]).not.toContain('down');
      // Each tab tries once.
      expect(tabs.triedMs).toHaveLength(2);
    },
  );

  it('moves to WebRTC when that works later, at once after a change of network', () => {
    tabs.first.pair.connect();
    tabs.run(5_000);
    tabs.webRtcWorks = true;
    tabs.first.pair.networkChanged();
    tabs.run(100);
    expect(bothVia('webrtc')).toBe(true);
  });

  it('returns within a second of the room server’s return', () => {
    tabs.first.pair.connect();
    tabs.run(5_000);
    tabs.relayWorks = false;
    for (const { links } of [tabs.first, tabs.second]) {
      for (const { handler } of links.values()) handler.closed('the room server cannot be reached');
    }
    tabs.run(60_000);
    expect(tabs.first.pair.via).toBeNull();
    tabs.relayWorks = true;
    // The session calls this when the room server answers again.
    tabs.first.pair.networkChanged();
    tabs.second.pair.networkChanged();
    expect(tabs.bothUp(1_000)).toBe(true);
  });

  it('does not start over on the relay while a busy tab has yet to read the offer', () => {
    tabs.refusal = 'this process has no WebRTC';
    tabs.signalMs = 14_000;
    tabs.first.pair.connect();
    expect(tabs.bothUp(15_000)).toBe(true);
    expect(tabs.first.links.size).toBe(1);
  });

  it('offers the relay again if the offer was lost', () => {
    tabs.loses = ({ kind }) => kind === 'relay' && tabs.time.nowMs < 5_000;
    tabs.first.pair.connect();
    expect(tabs.bothUp(11_000)).toBe(true);
  });

  it('still uses WebRTC when every offer of a relay is lost', () => {
    tabs.loses = ({ kind }) => kind === 'relay';
    tabs.first.pair.connect();
    tabs.run(20_000);
    expect(tabs.first.pair.via).toBeNull();
    tabs.webRtcWorks = true;
    expect(tabs.bothUp(31_000)).toBe(true);
    expect(bothVia('webrtc')).toBe(true);
  });
});

describe('a browser that refuses more WebRTC connections', () => {
  let tabs: TwoTabs;
  beforeEach(() => {
    tabs = new TwoTabs();
    tabs.refusal = 'too many connections';
  });

  it('links its own tabs over a BroadcastChannel', () => {
    tabs.first.pair.connect();
    expect(tabs.bothUp(1_000)).toBe(true);
    expect(tabs.first.pair.via).toBe('broadcast');
    expect(tabs.first.reasons).toContain('too many connections');
  });

  it('gets new attempts after growing pauses, gives its reason, and connects as soon as it can', () => {
    tabs.sameBrowser = false;
    tabs.first.pair.connect();
    const socket = tabs.first.dial();
    tabs.run(10 * 60_000);
    expect(tabs.first.pair.state).toBe('down');
    expect(tabs.first.reasons.at(-1)).toBe('too many connections');
    expect(socket.reason).toContain('no link came up');
    const pausesMs = tabs.triedMs.map((time, index) => time - (tabs.triedMs[index - 1] ?? 0));
    expect(pausesMs).toEqual([...pausesMs].sort((one, other) => one - other));
    expect(tabs.triedMs.length).toBeLessThan(40);
    tabs.refusal = null;
    tabs.webRtcWorks = true;
    expect(tabs.bothUp(31_000)).toBe(true);
  });

  it('does not get a new attempt for every dial', () => {
    tabs.sameBrowser = false;
    for (let count = 0; count < 300; count++) {
      tabs.first.dial();
      tabs.second.dial();
      tabs.run(100);
    }
    expect(tabs.triedMs.length).toBeLessThan(25);
  });
});
