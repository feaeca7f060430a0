/**
 * One seed of a room on a bad network. After any trouble, its tabs must return to the best kind of link that works. A
 * short gap, and a move to a better link, must not interrupt any server.
 */

import { SimRandom } from '../../../src/platform/sim/simRandom.ts';
import { SimRoom } from './room.ts';
import type { RoomRun } from './run.ts';
import type { SimTab } from './tab.ts';

const ROUND_COUNT = 3;
const SHORT_GAP_MS = 5_000;
const SHORT_STALL_MS = 3_500;
const LONG_GAP_MS = 12_000;
/** Sockets leave the relay within a few round trips after WebRTC has connected. */
const MOVE_MS = 100;
/** Longer than the longest pause between two attempts at WebRTC. */
const LIMIT_MS = 330_000;

/** Returns what it did. */
export function disturbNetwork({ network, browsers }: SimRoom, plan: SimRandom): string {
  const browser = plan.pick(browsers);
  const durationMs = plan.integer(100, plan.pick([SHORT_GAP_MS, LONG_GAP_MS]));
  switch (plan.pick(['gap', 'gap', 'restart', 'webRtc'] as const)) {
    case 'gap':
      network.interrupt(browser, durationMs);
      return `a gap of ${durationMs} ms at ${browser.name}`;
    case 'restart':
      network.restartRoomServer(durationMs);
      return `the room server is away for ${durationMs} ms`;
    case 'webRtc':
      browser.blocksWebRtc = !browser.blocksWebRtc;
      return `WebRTC is ${browser.blocksWebRtc ? 'blocked' : 'allowed'} at ${browser.name}`;
  }
}

const listLinks = ({ tabs }: SimRoom) =>
  tabs.flatMap((from) =>
    tabs
      .filter((to) => to !== from)
      .map((to) => ({ from, to, link: from.session.links.linkTo(to.id) })),
  );

const isLinked = (room: SimRoom): boolean =>
  room.tabs.every(({ isServing }) => isServing) &&
  listLinks(room).every(({ link }) => link?.state === 'up');

const isRelayed = (room: SimRoom): boolean =>
  listLinks(room).some(({ link }) => link?.relayed === true);

const usesBestLinks = (room: SimRoom): boolean =>
  listLinks(room).every(
    ({ from, to, link }) =>
      link?.via === 'webrtc' || from.browser.blocksWebRtc || to.browser.blocksWebRtc,
  );

/** Starts a trouble that no server may notice, and returns what it did. */
function disturbSlightly(room: SimRoom, plan: SimRandom, usesRelay: boolean): string {
  const tab = plan.pick(room.tabs);
  const durationMs = plan.integer(1_000, SHORT_GAP_MS);
  if (!usesRelay && plan.chance(0.3)) {
    room.network.restartRoomServer(durationMs);
    return `the room server, which relays nothing, is away for ${durationMs} ms`;
  }
  if (plan.chance(0.3)) {
    const stallMs = Math.min(durationMs, SHORT_STALL_MS);
    tab.clock.freeze();
    room.time.schedule(stallMs, () => tab.clock.thaw());
    return `${String(tab)} stalls for ${stallMs} ms`;
  }
  room.network.interrupt(tab.browser, durationMs);
  return `a short gap of ${durationMs} ms at ${tab.browser.name}`;
}

export async function runLinks(seed: number): Promise<RoomRun> {
  const plan = new SimRandom(seed, 'links');
  const room = new SimRoom(seed, 3, 'opened');
  room.network.hasFallbacks = true;
  const { violations } = room;
  const steps: string[] = [];
  const note = (text: string) => steps.push(`${(room.time.nowMs / 1000).toFixed(2)} s: ${text}`);
  const waitFor = async (condition: (room: SimRoom) => boolean, violation: string) => {
    if (!(await room.until(() => condition(room), LIMIT_MS))) violations.push(violation);
  };
  const writeAndRun = (durationMs: number): Promise<void> => {
    const serving = room.tabs.filter(({ isServing }) => isServing);
    if (serving.length > 0) void room.write(plan.pick(serving));
    return room.run(durationMs);
  };

  for (let count = plan.integer(2, 3); count > 0; count--)
    room.addBrowser().blocksWebRtc = plan.chance(0.5);
  // The voters and an observer.
  while (room.tabs.length <= room.link.servers) {
    const tab = room.open(plan.pick(room.browsers));
    await waitFor(() => tab.member !== null, 'stuck: a tab gets no seat');
    note(`open ${String(tab)}${tab.browser.blocksWebRtc ? ' without WebRTC' : ''}`);
  }
  for (let round = 0; round < ROUND_COUNT && violations.length === 0; round++) {
    for (let count = plan.integer(0, 4); count > 0; count--) {
      const tab = plan.pick(room.tabs);
      const reloads = tab.member !== null && plan.chance(0.25);
      note(reloads ? `reload ${String(tab)}` : disturbNetwork(room, plan));
      if (reloads) tab.reload();
      await writeAndRun(plan.between(0, plan.pick([50, 1_000, 6_000])));
    }
    await room.run(2 * LONG_GAP_MS - MOVE_MS);
    const wasRelayed = isRelayed(room);
    await room.run(MOVE_MS);
    await waitFor(isLinked, 'stuck: a link or a server does not return');

    const hasStopped = ({ server }: SimTab) => server.run?.peer?.status().serving !== true;
    room.onStatus = () => {
      const tab = room.tabs.find(hasStopped);
      if (tab !== undefined)
        violations.push(`interrupted: ${String(tab)} at ${room.time.nowMs} ms`);
    };
    // Sockets need the relay until they have moved.
    const usesRelay = wasRelayed || isRelayed(room);
    if (plan.chance(0.5)) {
      const browser = plan.pick(room.browsers);
      note(`${browser.name} moves to a network with WebRTC`);
      browser.blocksWebRtc = false;
      for (const { session } of room.tabs) session.networkChanged();
      await writeAndRun(plan.between(0, plan.pick([10, 100, 700])));
    }
    note(disturbSlightly(room, plan, usesRelay));
    await writeAndRun(LONG_GAP_MS);
    await waitFor(usesBestLinks, 'stuck: a link does not move to WebRTC');
    room.onStatus = undefined;
  }
  const acknowledged = [...room.histories.values()].flatMap((facts) => facts.acknowledged);
  await waitFor(
    ({ tabs }) => tabs.every(({ names }) => acknowledged.every((name) => names.includes(name))),
    'lost write: at the end',
  );
  note(`at the end: ${room.tabs.join(', ')}`);
  return { violations, steps, acknowledgedCount: acknowledged.length, recoveredCount: 1 };
}
