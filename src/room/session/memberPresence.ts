/**
 * Decides whether a member is here, silent or gone, and why. A member leaves by sending a goodbye, by releasing its tab
 * lock (a crash), or by losing both signalling and the peer link. In each case `gone` closes its link, so the ZooKeeper
 * server sees the connections close.
 */

import type { LinkLossCause, RoomEvent } from '../../core/ports/probe.ts';
import { VIEWER_ID } from '../../events/recording/index.ts';
import { seatSid, type TabId } from '../membership/signalling/messages.ts';
import type { Departure, RosterEntry } from '../membership/seats/rosterEntry.ts';
import type { Roster } from '../membership/seats/roster.ts';
import { sid as sidOf } from '../../core/wire/ids.ts';
import { toTransportFields, type LinkManager } from './linkManager.ts';
import type { LinkState } from '../transport/linkPair.ts';
import type { LinkKind } from '../transport/peerLink.ts';
import type { RoomSessionHandler, SessionWorld } from './sessionWorld.ts';

const DEPARTURES: Record<Departure, string> = {
  closed: 'that tab was closed',
  crashed: 'that tab crashed',
  cutOff: 'that tab cannot be reached any more',
};

interface Parts {
  readonly roster: Roster;
  readonly links: LinkManager;
}

export class MemberPresence {
  /** How each absent server left, by sid. */
  readonly departures = new Map<number, Departure>();
  readonly #parts: Parts;
  readonly #locks: SessionWorld['locks'];
  readonly #handler: RoomSessionHandler;
  readonly #watches = new Map<TabId, () => void>();
  /** The tabs whose link is up. */
  readonly #linkedTabs = new Set<TabId>();

  constructor(parts: Parts, locks: SessionWorld['locks'], handler: RoomSessionHandler) {
    this.#parts = parts;
    this.#locks = locks;
    this.#handler = handler;
  }

  /** Whether the tab is in this browser, and its lock will reveal when it closes or crashes. */
  isWatched(tab: TabId): boolean {
    return this.#watches.has(tab) && this.#locks.areReal;
  }

  /** Starts to watch the member's lock, if it is in this browser. */
  watch(member: RosterEntry): void {
    if (member.reach.has('broadcast') && !this.#watches.has(member.tab)) {
      const stop = this.#locks.watch(member.tab, () =>
        this.#parts.roster.remove(member.tab, 'crashed'),
      );
      this.#watches.set(member.tab, stop);
    }
  }

  gone(member: RosterEntry, how: Departure): void {
    const sid = member.admitted ? seatSid(member.state.seat) : null;
    // Record the departure first, because each step below notifies pages that read the members.
    if (sid !== null) this.departures.set(sid, how);
    this.#watches.get(member.tab)?.();
    this.#watches.delete(member.tab);
    this.#parts.links.memberGone(member.tab, DEPARTURES[how]);
    this.#handler.tabGone(member.tab);
    this.#handler.changed();
    if (sid === null) return;
    this.#handler.event({
      topic: 'room',
      type: 'presence',
      peer: sidOf(sid),
      state: how,
      tab: member.tab,
    });
  }

  linkChanged(
    tab: TabId,
    sid: number,
    state: LinkState,
    via: LinkKind | null,
    reason: string,
    cause?: LinkLossCause,
  ): void {
    const link = { peer: sidOf(sid), state, ...toTransportFields(via), reason };
    // Viewers come and go without events, which every other viewer would have to be sent.
    const emit = (event: RoomEvent): void => {
      if (sid !== VIEWER_ID) this.#handler.event(event);
    };
    emit({ topic: 'room', type: 'link', ...link, ...(cause && { cause }) });
    const member = this.#parts.roster.members.get(tab);
    const wasUp = this.#linkedTabs.delete(tab);
    if (state === 'up' || state === 'silent') this.departures.delete(sid);
    if (state === 'up') {
      this.#linkedTabs.add(tab);
      this.#parts.roster.setSilent(tab, false);
      this.#handler.linkUp(tab, sid);
      // Report presence only if the link was not up. A switch to another transport does not change
      // the tab's presence.
      if (!wasUp)
        emit({
          topic: 'room',
          type: 'presence',
          peer: sidOf(sid),
          state: 'here',
          tab,
        });
    } else if (state === 'silent') {
      this.#parts.roster.setSilent(tab, true);
      emit({ topic: 'room', type: 'presence', peer: sidOf(sid), state });
    } else if (state === 'down' && member !== undefined && member.reach.size === 0) {
      this.#parts.roster.remove(tab, 'cutOff');
    } else if (state === 'down' && !this.#locks.areReal && member?.reach.has('server') === false) {
      // The tab may have crashed. Mark it as silent, so that a new tab can take over its disk.
      this.#parts.roster.setSilent(tab, true);
    }
    this.#handler.changed();
  }

  /**
   * Handles a tab that is no longer reachable through the room server. A working peer link keeps it in the roster,
   * unless it announced its departure (`wasLeaving`).
   */
  lostByServer(tab: TabId, wasLeaving = false): void {
    this.#parts.roster.lostReach(tab, 'server');
    const member = this.#parts.roster.members.get(tab);
    if (member === undefined || member.reach.size > 0) return;
    const link = this.#parts.links.linkTo(tab);
    const isLinked = link?.state === 'up' || link?.state === 'silent';
    if (!isLinked || wasLeaving) this.#parts.roster.remove(tab, 'cutOff');
  }
}
