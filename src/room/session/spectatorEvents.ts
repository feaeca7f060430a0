/**
 * Decides which events about other guests a watch-only guest receives. Without this filter, each of
 * n guests would get every ping and INFORM of all n guests, although its page hides them. Pure.
 */

import type { ProbeEvent } from '../../core/ports/probe.ts';
import { PacketType } from '../../core/wire/quorumPackets.ts';
import { isRare } from '../../events/recording/index.ts';
import { isMessage } from '../../events/model/index.ts';
import { parseSeatAddress } from '../membership/seats/seats.ts';

/** `later` events travel with the next batch or keep-alive, and so wake no tab by themselves. */
export type Delivery = 'now' | 'later' | 'never';

/** The other server that the event is about, if any. */
export function findSubject(event: ProbeEvent): number | null {
  if ('learner' in event) return Number(event.learner);
  if ('peer' in event && event.peer !== undefined && event.peer >= 0n) return Number(event.peer);
  // A learner sends its sid only in its first packet, but its address already contains the sid.
  const isBetweenServers = event.topic === 'connection' && event.port !== 'client';
  return isBetweenServers && event.remote !== undefined ? parseSeatAddress(event.remote) : null;
}

/**
 * Chooses when to deliver an event about another guest. Some of these events are needed, because a
 * guest's page lists the visits and shows whose server forwarded a write.
 */
export function chooseDelivery(event: ProbeEvent): Delivery {
  if (event.topic === 'packet' && event.packetType === PacketType.REQUEST) return 'now';
  // Only rare events are stored, so only they can be sent later. `film()` includes all of them.
  if (isRare(event)) return 'later';
  return isMessage(event) ? 'never' : 'now';
}
