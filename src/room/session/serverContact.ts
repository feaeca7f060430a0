/** A member's connection to the room server, and the wait for the tabs that are there. */

import { heldSids } from '../membership/seats/bindings.ts';
import { NEWCOMER_WAIT_MS } from '../membership/seats/claims.ts';
import type { Roster } from '../membership/seats/roster.ts';
import type { Signalling } from '../membership/signalling/signalling.ts';
import type { OtherVersions } from './otherVersions.ts';
import type { RoomServerChannel, RoomSessionHandler, SessionWorld } from './sessionWorld.ts';
import { NO_ANSWER_REASON } from '../transport/relayConnection.ts';
import type { MemberPresence } from './memberPresence.ts';

/** Timeout for a room server that does not respond. A missing one is detected at once. */
const SERVER_WAIT_MS = 5_000;
/** Timeout for replies from the tabs that the room server has counted. A frozen tab never replies. */
const ANSWER_WAIT_MS = 1_000;
/**
 * How long to collect replies in a browser without Web Locks. Without locks, replies are the only way to learn which
 * sids are taken, and the number of replies to expect is unknown.
 */
const LOCKLESS_WAIT_MS = 300;

interface Parts {
  readonly roster: Roster;
  readonly signalling: Signalling;
  readonly presence: MemberPresence;
  readonly otherVersions: OtherVersions;
  /** Called when the connection has opened, before the page or any other tab is notified. */
  counted(): void;
  /** The other tabs have been greeted. */
  connected(): void;
}

export class ServerContact {
  /** Null if this room has no room server. */
  readonly channel: RoomServerChannel | null;
  readonly #world: SessionWorld;
  readonly #handler: RoomSessionHandler;
  readonly #parts: Parts;
  /** The number of other tabs at the room server, or why it is unusable. Null if not known yet. */
  #contact: number | string | null = null;

  constructor(world: SessionWorld, handler: RoomSessionHandler, parts: Parts) {
    this.#world = world;
    this.#handler = handler;
    this.#parts = parts;
    this.channel = world.roomServer === null ? null : this.#connect(world.roomServer);
    if (this.channel === null) this.#contact = 'there is none';
  }

  /** The number of other tabs that the room server counted when this one connected. Null without a connection. */
  get tabCount(): number | null {
    return typeof this.#contact === 'number' ? this.#contact : null;
  }

  /** Whether any of the tabs that the room server has counted has yet to answer. */
  get awaitsReplies(): boolean {
    return this.tabCount !== null && this.#answeredCount < this.tabCount;
  }

  /** Why the room server is unusable, phrased to fit into a sentence. Null if it is usable. */
  get problem(): string | null {
    return typeof this.#contact === 'number' ? null : (this.#contact ?? NO_ANSWER_REASON);
  }

  reportEarlierProblem(): void {
    if (this.channel !== null && this.problem !== null) this.#report('away', this.problem);
  }

  async waitForReplies(): Promise<void> {
    const { roster } = this.#parts;
    await roster.when(() => this.#contact !== null, SERVER_WAIT_MS);
    const { tabCount } = this;
    if (tabCount !== null) {
      const { record } = this.#world.memory;
      const hasDisk = heldSids(record).some(
        (sid) => record.held[sid]?.diskId === record.bindings[sid]?.diskId,
      );
      const waitMs = hasDisk ? ANSWER_WAIT_MS : NEWCOMER_WAIT_MS;
      await roster.when(() => this.#answeredCount >= tabCount, waitMs);
    }
    if (!this.#world.locks.areReal) await roster.when(() => false, LOCKLESS_WAIT_MS);
  }

  get #answeredCount(): number {
    return this.#parts.roster.answeredCount + this.#parts.otherVersions.count;
  }

  #connect(connect: NonNullable<SessionWorld['roomServer']>): RoomServerChannel {
    const { roster, signalling, presence, otherVersions } = this.#parts;
    const channel = connect(
      {
        received: (sealed, identified) => signalling.received(sealed, 'server', identified),
        connected: (peerCount) => {
          this.#contact = peerCount;
          if (peerCount === 0) otherVersions.aloneAtRoomServer();
          this.#parts.counted();
          this.#report('connected', 'the room server is there');
          roster.sayHello();
          this.#parts.connected();
        },
        away: (reason) => {
          const isNews = this.#contact !== reason;
          this.#contact = reason;
          if (isNews) this.#report('away', reason);
          for (const tab of [...roster.members.keys()]) presence.lostByServer(tab);
        },
        left: (tab) => {
          otherVersions.leftRoomServer(tab);
          // Without Web Locks, nothing else reports that a tab of this browser has crashed.
          if (!this.#world.locks.areReal) roster.lostReach(tab, 'broadcast');
          presence.lostByServer(tab, roster.isLeaving(tab));
        },
      },
      this.#world.isViewer === true ? '/viewer' : undefined,
    );
    signalling.addChannel(channel);
    return channel;
  }

  #report(server: 'connected' | 'away', reason: string): void {
    this.#handler.event({ topic: 'room', type: 'signalling', server, reason });
    this.#parts.roster.wake();
    this.#handler.changed();
  }
}
