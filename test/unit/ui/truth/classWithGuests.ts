/** The random user changes the voters as the page advises, while guests come and then leave for good. */

import { expect } from 'vitest';
import type { MembershipCommand } from '../../../../src/core/ports/command.ts';
import type { QuorumPeer } from '../../../../src/core/quorum/quorumPeer.ts';
import { formatMembershipCommand } from '../../../../src/faults/membershipCommand.ts';
import type { SimRandom } from '../../../../src/platform/sim/simRandom.ts';
import { adviseVoterChange } from '../../../../src/ui/pages/room/voterChangeAdvice.ts';
import { listReclaims, listVoterChanges } from '../../../../src/ui/pages/room/voterChanges.ts';
import type { WatchedRoom } from './watchedRoom.ts';

const CHANGE_COUNT = 4;
/** Each further tab makes the simulation slower. */
const MAX_TAB_COUNT = 6;
/** Server 1 is always in the host's browser. */
const HOST = 1;

/** Read from the leader and the disks, without the page's rules. Null without a leader. */
function readVoters(room: WatchedRoom) {
  const peer = room.peer(room.leader?.sid ?? 0) as QuorumPeer | null;
  if (peer === null) return null;
  const all = [...peer.configs.active.votingMembers.keys()].map(Number);
  const guests = all.filter((sid) => room.isGuest(sid));
  return { all, guests, hasHostMajority: 2 * guests.length < all.length };
}

/** Opens the dialog, takes the change that it offers instead, and cancels at a warning that offers none. */
async function follow(room: WatchedRoom, command: MembershipCommand): Promise<void> {
  const page = room.page(HOST);
  const preview = page.tab.seated.control.preview(command);
  const advice = adviseVoterChange(preview, page.read().snapshot.room.seats);
  const line = formatMembershipCommand(command);
  room.steps.push(`before ${line}, the page says "${preview.obstacle?.text ?? advice?.text}"`);
  if (preview.obstacle !== null) return;
  if (advice?.alternative !== undefined) return follow(room, advice.alternative.command);
  if (advice?.isWarning === true) return;
  expect(await room.fault(HOST, line), room.steps.join(', ')).toBeNull();
  await room.room.run(3_000);
}

/** Mostly promotions, as in a class. */
function pickChange(room: WatchedRoom, random: SimRandom): MembershipCommand | undefined {
  const { snapshot } = room.page(HOST).read();
  const offered = snapshot.room.seats.flatMap(({ sid }) => listVoterChanges(sid, snapshot));
  const promotions = offered.filter(({ verb }) => verb === 'promote');
  const choices = promotions.length > 0 && random.chance(0.7) ? promotions : offered;
  return choices.length === 0 ? undefined : random.pick(choices);
}

/** `check` compares every screen with the servers. */
export async function teachClass(
  room: WatchedRoom,
  random: SimRandom,
  check: () => Promise<void>,
): Promise<void> {
  const steps = () => room.steps.join(', ');
  const listGuests = () => [...room.pages.keys()].filter((sid) => room.isGuest(sid));
  await check();
  const start = readVoters(room) ?? expect.fail(`No leader after ${steps()}`);
  let hadMajority = start.hasHostMajority;

  for (let count = 0; count < CHANGE_COUNT && room.leader !== undefined; count++) {
    // Any sid beyond the voters' stands for the next observer's seat.
    if (room.pages.size < MAX_TAB_COUNT) await room.open(99, { isGuest: random.chance(0.8) });
    await room.room.run(3_000);
    const command = pickChange(room, random);
    if (command !== undefined) await follow(room, command);
    const { hasHostMajority } = readVoters(room) ?? expect.fail(`No leader after ${steps()}`);
    expect(hadMajority && !hasHostMajority, steps()).toBe(false);
    hadMajority = hasHostMajority;
    if (listGuests().length > 0 && random.chance(0.3)) room.close(random.pick(listGuests()));
    await check();
  }

  for (const sid of listGuests()) room.close(sid);
  await check();
  if (!hadMajority) return;
  // The next day.
  if (random.chance(0.5)) {
    const own = [...room.pages.keys()];
    for (const sid of own) room.close(sid);
    for (const sid of own) await room.open(sid);
    await room.settle();
  }
  for (let left = readVoters(room)?.guests.length ?? NaN; left !== 0; left--) {
    const reclaims = listReclaims(room.page(HOST).read().snapshot);
    expect(reclaims.length, steps()).toBe(left);
    await follow(room, random.pick(reclaims).command);
  }
  await check();
  expect(readVoters(room)?.guests, steps()).toEqual([]);
}
