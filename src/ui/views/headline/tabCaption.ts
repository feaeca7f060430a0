/**
 * The headline for two special cases: this tab cannot tell what state its room is in, or its own
 * server is still receiving the data. Pure.
 */

import { sizeText } from '../../../core/base/sizeText.ts';
import { type Caption, serverList } from '../../../events/narration/index.ts';
import type { PageSnapshot } from '../../snapshot/roomSnapshot.ts';

/** A smaller transfer finishes before anybody could read a caption about it. */
const MIN_TRANSFER_BYTES = 64 * 1024;

/**
 * Says that this tab cannot tell what state the room is in, for example because it is offline. Any
 * description of the room would be a guess.
 */
export function describeUnknown(snapshot: PageSnapshot): Caption | null {
  const { scene, phase, servers, room, unreachedLeader } = snapshot;
  if (phase.kind === 'offline') {
    return {
      topic: 'offline',
      title:
        room?.reports.lacksRoomServer === true
          ? 'This tab has lost its connection to the room.'
          : 'This tab cannot reach the other browsers.',
      detail: 'It cannot tell whether the others have a quorum.',
      why: 'A server cannot tell a failure of its own network from a failure of all the others. Either way it has no quorum, so it stops serving clients. It reconnects by itself.',
    };
  }
  if (unreachedLeader !== null && room?.health.kind !== 'stopped') {
    const { sid } = unreachedLeader;
    return {
      topic: 'blocked',
      sids: [sid],
      title: `This tab cannot reach server ${sid}.`,
      detail: 'Another server still follows it as the leader.',
      why: 'A server serves clients only while it has its own connection to the leader, but the others can go on without it. This tab reconnects by itself, for which it needs the room server.',
    };
  }
  const unheard = room?.unheardVoters ?? [];
  if (unheard.length > 0) {
    return {
      topic: 'blocked',
      sids: unheard,
      title: `This tab cannot reach ${serverList(unheard)}.`,
      detail: 'It cannot tell whether the others have a quorum.',
      why: 'While its server is frozen or without power, this tab hears the others only through the room server. A server that has lost the room server may still have its links to the other servers.',
    };
  }
  const isPast = scene === 'room' && room === null;
  return isPast && servers.some(({ condition }) => condition === 'unknown')
    ? {
        topic: 'unknown',
        title: 'The recording had not started yet.',
        detail: 'It has only a part of what happened.',
      }
    : null;
}

/** A large tree can take a minute to reach this tab's server. */
export function describeTransfer({ room, servers }: PageSnapshot): Caption | null {
  const self = servers.find(({ isSelf }) => isSelf);
  const sizeBytes = room?.status.syncedBytes ?? 0;
  if (self?.condition !== 'running' || sizeBytes < MIN_TRANSFER_BYTES) return null;
  return {
    topic: 'joining',
    sids: [self.sid],
    title: `Server ${self.sid} is receiving the leader’s data.`,
    progress: `${sizeText(sizeBytes)} has arrived so far.`,
    why: 'A server must catch up with the leader before it serves clients. ZooKeeper’s leader does not announce how much it will send, so the total is unknown.',
  };
}
