/** What the links of one tab do on a busy machine, where keep-alives come late. */

import { describe, expect, it } from 'vitest';
import { LinkPair, type LinkPairWorld } from '../../../../src/room/transport/linkPair.ts';
import { KeepAliveGapTracker } from '../../../../src/room/transport/adaptiveTimeout.ts';
import type {
  LinkKind,
  PeerLink,
  PeerLinkHandler,
} from '../../../../src/room/transport/peerLink.ts';
import { SimClock, SimTime } from '../../../../src/platform/sim/simClock.ts';

const TICK_MS = 500;

interface Other {
  readonly pair: LinkPair;
  /** Each link that was tried. */
  readonly tried: { readonly kind: LinkKind; readonly handler: PeerLinkHandler }[];
  /** Null while it sends no keep-alives. */
  speaksOn: PeerLinkHandler | null;
}

/** A tab under virtual time, linked to others that do what the test says. */
class Tab {
  readonly #time = new SimTime();
  readonly #clock = new SimClock(this.#time);
  readonly #lateness = new KeepAliveGapTracker();
  readonly #others: Other[] = [];

  link(via: 'webrtc' | 'broadcast', sameBrowser = true): Other {
    const tried: Other['tried'] = [];
    const world: LinkPairWorld = {
      clock: this.#clock,
      newLinkId: () => `link ${tried.length}`,
      signal: () => {},
      minTimeoutMs: () => 2_000,
      sameBrowser: () => sameBrowser,
      makeLink: (kind, _id, _opens, handler) => {
        tried.push({ kind, handler });
        return { kind, sendControl: () => {}, close: () => {} } as unknown as PeerLink;
      },
      incoming: () => ({ message: () => {}, closed: () => {} }),
      control: () => {},
      events: () => {},
      changed: () => {},
    };
    const pair = new LinkPair(true, world, this.#lateness);
    pair.connect();
    if (via === 'broadcast') tried[0]?.handler.hopeless('no network');
    const other = { pair, tried, speaksOn: tried.at(-1)?.handler ?? null };
    other.speaksOn?.up();
    this.#others.push(other);
    return other;
  }

  wait(durationMs: number): void {
    for (let waitedMs = 0; waitedMs < durationMs; waitedMs += TICK_MS) {
      this.#time.runFor(TICK_MS);
      for (const { speaksOn } of this.#others) speaksOn?.control('');
      for (const { pair } of this.#others) pair.tick('', this.#clock.now());
    }
  }

  /** That tab sends no keep-alive for this long. Returns whether its link has lasted. */
  stall(other: Other, durationMs: number): boolean {
    const { speaksOn } = other;
    other.speaksOn = null;
    this.wait(durationMs);
    other.speaksOn = speaksOn;
    this.wait(TICK_MS);
    return other.pair.state === 'up';
  }
}

describe('a new link', () => {
  it('outlasts a first keep-alive that is five seconds late', () => {
    const tab = new Tab();
    expect(tab.stall(tab.link('webrtc'), 5_000)).toBe(true);
  });

  it('ends if nothing is heard on it for ten seconds', () => {
    const tab = new Tab();
    expect(tab.stall(tab.link('webrtc'), 10_000)).toBe(false);
  });
});

describe('a link to a tab that was always on time and then stalls for four seconds', () => {
  function lasts({ sameBrowser = true, otherLateMs = 1_000, thenMs = 0 }): boolean {
    const tab = new Tab();
    const [late, punctual] = [tab.link('webrtc'), tab.link('webrtc', sameBrowser)];
    tab.wait(60_000);
    expect(tab.stall(late, otherLateMs)).toBe(true);
    tab.wait(thenMs);
    return tab.stall(punctual, 4_000 - TICK_MS);
  }

  it('ends on a quiet machine', () => expect(lasts({ otherLateMs: 0 })).toBe(false));

  it('lasts if another tab of this browser has just been late', () => expect(lasts({})).toBe(true));

  it('ends if that was long ago', () => expect(lasts({ thenMs: 15_000 })).toBe(false));

  it('ends if the tab is in another browser', () =>
    expect(lasts({ sameBrowser: false })).toBe(false));
});

describe('WebRTC beside a working BroadcastChannel', () => {
  const attemptCount = ({ tried }: Other): number =>
    tried.filter(({ kind }) => kind === 'webrtc').length - 1;

  it('is tried again after ten seconds on a quiet machine', () => {
    const tab = new Tab();
    const other = tab.link('broadcast');
    tab.wait(10_000);
    expect(attemptCount(other)).toBe(1);
  });

  it('is put off while keep-alives come late, and tried when they are on time again', () => {
    const tab = new Tab();
    const other = tab.link('broadcast');
    for (let count = 0; count < 30; count++) expect(tab.stall(other, 1_500)).toBe(true);
    expect(attemptCount(other)).toBe(0);
    tab.wait(15_000);
    expect(attemptCount(other)).toBe(1);
  });
});
