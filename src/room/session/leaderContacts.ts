/**
 * Finds the voters that the leader can reach but this tab cannot. For example, a guest that has
 * lost the room server keeps its WebRTC links, but a tab that opens later cannot connect to that
 * guest.
 */

import type { Member } from '../membership/admin.ts';
import type { Roster } from '../membership/seats/roster.ts';
import type { Departure } from '../membership/seats/rosterEntry.ts';
import { currentReport } from '../membership/seats/rosterView.ts';
import { seatSid } from '../membership/signalling/messages.ts';
import type { LinkManager } from './linkManager.ts';

interface Session {
  readonly roster: Roster;
  readonly links: LinkManager;
  readonly departures: ReadonlyMap<number, Departure>;
}

/**
 * Returns the contacts by sid. Empty in the leader's own tab, and in a tab that has no peer link to
 * the leader.
 */
export function findLeaderContacts({
  roster,
  links,
  departures,
}: Session): ReadonlyMap<number, NonNullable<Member['withLeader']>> {
  const contacts = new Map<number, NonNullable<Member['withLeader']>>();
  // If our own server leads, any other member that reports LEADING is a former leader. Its list of
  // links must not be used.
  if (roster.report?.state === 'LEADING') return contacts;
  for (const leader of roster.members.values()) {
    const report = leader.admitted ? currentReport(leader) : null;
    if (report?.state !== 'LEADING' || !report.serving) continue;
    if (links.linkTo(leader.tab)?.state !== 'up') continue;
    for (const { peer, state } of links.extrasOf(leader.tab).links ?? []) {
      const holder = roster.holderOf(peer);
      const isHeardHere = peer === seatSid(roster.seat) || (holder !== null && !holder.silent);
      // This tab can learn of a closed tab before the leader's report does.
      const hasLeft = holder === null && (departures.get(peer) ?? 'cutOff') !== 'cutOff';
      if (state !== 'up' || isHeardHere || hasLeft) continue;
      const getsNoProposals = report.lastSent?.some(({ voter }) => voter === peer) === true;
      contacts.set(peer, getsNoProposals ? 'linked' : 'following');
    }
  }
  return contacts;
}
