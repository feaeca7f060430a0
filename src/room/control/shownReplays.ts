/**
 * Implements **Show to guests**, with which a tab that has full control presents a replay to the
 * others. The tab sends only a signed reference to the replay and its current step. Each guest
 * builds the replay from its own events. The presentation (a "show") ends with that tab, so nothing
 * is stored or forwarded.
 *
 * Messages take both signalling and the peer link, so that a show goes on if the room server stops.
 */

import { tryParseJson } from '../../core/base/json.ts';
import {
  listOf,
  matching,
  nullable,
  number,
  oneOf,
  readOrNull,
  shape,
  whole,
} from '../../core/wire/fieldCodec.ts';
import type { ReplayReference } from '../../events/narration/index.ts';
import { type ControlKey, isSignedFor, type SignedText } from '../membership/invites/control.ts';
import type { RosterEntry } from '../membership/seats/roster.ts';
import { seatSid, type TabId } from '../membership/signalling/messages.ts';
import { type ControlMessage, NO_RIGHT, type Following } from './controlMessages.ts';
import type { ControlWorld } from './controlWorld.ts';

/** Limits on a received replay. Both exceed anything that a real tab sends. */
const MAX_STEP_COUNT = 64;
const MAX_SERVER_COUNT = 255;

interface Version {
  /**
   * The tab that signed the message. The message is accepted only from that tab, so no other tab
   * can revive an old presentation by resending it.
   */
  readonly tab: TabId;
  /** Counts that tab's messages. */
  readonly number: number;
  /** The number of the message that started this presentation. */
  readonly startNumber: number;
  /** Null once the presentation has ended. */
  readonly replay: ReplayReference | null;
}

const versionField = shape<Version>({
  tab: matching(/^.{1,64}$/),
  number: whole,
  startNumber: whole,
  replay: nullable(
    shape<ReplayReference>({
      kind: oneOf('election', 'join', 'write'),
      event: shape({ sid: whole, sequence: whole, timeMs: number }),
      steps: listOf(
        shape({ kind: matching(/^\w{1,20}$/), sids: listOf(whole, MAX_SERVER_COUNT) }),
        MAX_STEP_COUNT,
      ),
    }),
  ),
});

export interface ShownReplay {
  /**
   * Stays the same from **Show to guests** until the show ends, even if other replays are opened.
   */
  readonly id: string;
  /** The tab that shows it, and its server. */
  readonly tab: TabId;
  readonly sid: number;
  readonly replay: ReplayReference;
}

export class ShownReplays {
  readonly #room: string;
  readonly #key: ControlKey | null;
  readonly #world: Pick<ControlWorld, 'tab' | 'roster' | 'links'>;
  /** What each guest last said about following our presentation. */
  readonly #followers = new Map<TabId, Following>();
  /** The tab whose presentation we follow, or last followed. */
  #followed: { readonly tab: TabId; readonly following: Following } | null = null;
  readonly #listeners = new Set<() => void>();
  #own: { readonly version: Version; readonly text: string } | null = null;
  /**
   * The latest message from each presenting tab. The presentation that started last is at the end.
   */
  readonly #received = new Map<TabId, Version>();
  /** For each member, the state of its connection when we last sent it our presentation. */
  readonly #connections = new WeakMap<RosterEntry, string>();

  constructor(
    room: string,
    key: ControlKey | null,
    world: Pick<ControlWorld, 'tab' | 'roster' | 'links'>,
  ) {
    this.#room = room;
    this.#key = key;
    this.#world = world;
  }

  /** What a tab of another browser is showing. Null while this tab shows a replay itself. */
  get current(): ShownReplay | null {
    if ((this.#own?.version.replay ?? null) !== null) return null;
    for (const { tab, startNumber, replay } of [...this.#received.values()].reverse()) {
      const member = this.#world.roster.members.get(tab);
      if (replay === null || member === undefined || member.reach.has('broadcast')) continue;
      const sid = seatSid(member.state.seat);
      if (sid !== null) return { id: `${tab} ${startNumber}`, tab, sid, replay };
    }
    return null;
  }

  /** The number of guests whose page moves with our presentation. */
  get followerCount(): number {
    const { members } = this.#world.roster;
    return [...this.#followers].filter(
      ([tab, { isFollowing }]) => isFollowing && members.get(tab)?.silent === false,
    ).length;
  }

  /** Tells the tab that shows a replay whether this page moves with it. */
  follow(tab: TabId, isFollowing: boolean): void {
    const number = (this.#followed?.following.number ?? 0) + 1;
    this.#followed = { tab, following: { isFollowing, number } };
    this.#sendFollowing(tab);
  }

  receiveFollowing(from: TabId, following: Following): void {
    if (following.number <= (this.#followers.get(from)?.number ?? 0)) return;
    this.#followers.set(from, following);
    this.#notify();
  }

  /** Returns an unsubscribe function. */
  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /** Null ends the show. @throws Error without the control right */
  show(replay: ReplayReference | null): void {
    if (this.#key === null) throw new Error(NO_RIGHT);
    const last = this.#own?.version;
    if (JSON.stringify(replay) === JSON.stringify(last?.replay ?? null)) return;
    const number = (last?.number ?? 0) + 1;
    const startNumber = last?.replay ? last.startNumber : number;
    const version: Version = { tab: this.#world.tab, number, startNumber, replay };
    const signed = this.#key.sign(JSON.stringify(version));
    this.#own = {
      version,
      text: JSON.stringify({ kind: 'show', signed } satisfies ControlMessage),
    };
    for (const tab of this.#world.roster.members.keys()) this.sendTo(tab);
    this.#notify();
  }

  /**
   * Sends our presentation to the tab. If the presentation has ended, sends that fact, because the
   * tab may have missed it.
   */
  sendTo(tab: TabId): void {
    if (this.#own !== null) this.#send(tab, this.#own.text);
    this.#sendFollowing(tab);
  }

  #sendFollowing(tab: TabId): void {
    if (this.#followed?.tab !== tab) return;
    this.#send(
      tab,
      JSON.stringify({ kind: 'following', ...this.#followed.following } satisfies ControlMessage),
    );
  }

  #send(tab: TabId, text: string): void {
    this.#world.roster.sendControl(tab, text);
    this.#world.links?.sendControl(tab, text);
  }

  receive(from: TabId, signed: SignedText): void {
    const version = readOrNull(versionField, tryParseJson(signed.text));
    const last = this.#received.get(from);
    if (version?.tab !== from || version.number <= (last?.number ?? 0)) return;
    if (!isSignedFor(this.#room, signed)) return;
    if (version.startNumber !== last?.startNumber) this.#received.delete(from);
    this.#received.set(from, version);
    this.#notify();
  }

  /**
   * Sends our presentation to each new member. Also resends it to members that may have missed a
   * step while they slept or had no signalling.
   */
  membersChanged(): void {
    const { members } = this.#world.roster;
    for (const member of this.#own === null ? [] : members.values()) {
      const { reach, isForeign, silent, helloCount } = member;
      const connection = [reach.size, isForeign, silent, helloCount].join();
      if (this.#connections.get(member) === connection) continue;
      this.#connections.set(member, connection);
      this.sendTo(member.tab);
    }
    if (this.#received.size + this.#followers.size === 0) return;
    for (const known of [this.#received, this.#followers])
      for (const tab of known.keys()) if (!members.has(tab)) known.delete(tab);
    this.#notify();
  }

  #notify(): void {
    for (const listener of this.#listeners) listener();
  }
}
