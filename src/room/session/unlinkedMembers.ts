/**
 * Notices that a member has gone silent while there is no peer link to it, and so no keep-alive to miss. Otherwise a tab
 * that crashed before its link came up would keep its seat and its last report forever.
 *
 * A silent tab can lose its seat, which must not happen merely because a link is slow. So the
 * member is first asked over signalling.
 */

import { LOST_CONTACT_MS, REPEAT_MS } from '../control/deadlines.ts';
import type { Roster, RosterEntry } from '../membership/seats/roster.ts';
import { StallDetector } from '../transport/stallDetector.ts';
import type { LinkManager } from './linkManager.ts';

interface Inquiry {
  /** The member's `heardMs` when it was first asked. */
  readonly heardMs: number;
  startMs: number;
  askedMs: number;
}

export class UnlinkedMembers {
  readonly #roster: Roster;
  readonly #links: LinkManager;
  readonly #inquiries = new WeakMap<RosterEntry, Inquiry>();
  readonly #stalls = new StallDetector();

  constructor(roster: Roster, links: LinkManager) {
    this.#roster = roster;
    this.#links = links;
  }

  tick(nowMs: number): void {
    const wasStalled = this.#stalls.at(nowMs);
    for (const member of this.#roster.members.values()) {
      const { tab, heardMs, silent } = member;
      const link = this.#links.linkTo(tab)?.state;
      const isUnlinked = link === 'connecting' || link === 'down';
      const inquiry = this.#inquiries.get(member);
      if (inquiry === undefined) {
        if (isUnlinked && !silent && nowMs - heardMs >= REPEAT_MS)
          this.#inquiries.set(member, { heardMs, startMs: nowMs, askedMs: -Infinity });
      } else if (heardMs > inquiry.heardMs) {
        this.#inquiries.delete(member);
        if (link !== 'silent') this.#roster.setSilent(tab, false);
      } else if (wasStalled || !isUnlinked) {
        // After a stall of this page, the answer may be waiting in its queue.
        inquiry.startMs = nowMs;
      } else if (nowMs - inquiry.startMs >= LOST_CONTACT_MS) {
        this.#roster.setSilent(tab, true);
      } else if (nowMs - inquiry.askedMs >= REPEAT_MS) {
        inquiry.askedMs = nowMs;
        this.#roster.own.sendTo(tab, true);
      }
    }
  }
}
