/** A simulated room of three voters in one browser, whose tabs keep and pass on their past, and to which viewers come. */

import { expect } from 'vitest';
import { ANY_SERVER } from '../../../../src/room/membership/seats/seats.ts';
import { ZooKeeper } from '../../../../src/client/zooKeeper.ts';
import { toObserverLink } from '../../../../src/room/membership/invites/invitations.ts';
import { scene } from '../scene.ts';
import { SimPage } from '../../ui/truth/simPage.ts';
import type { SimTab } from '../../../sim/rooms/tab.ts';

const ALL_TOPICS = ['packet', 'txn', 'request'] as const;

export async function openViewedRoom(seed = 1) {
  const { room, a: host, serve } = scene(3, 'control', seed);
  room.network.carriesEvents = true;
  const pages = new Map<SimTab, SimPage>();
  /** Pages draw only on request, because drawing takes most of the time. */
  const addPage = async (tab: SimTab): Promise<SimTab> => {
    expect(await room.until(() => (tab.member ?? tab.viewer) !== null, 60_000)).toBe(true);
    pages.set(tab, new SimPage(tab, true, 3_600_000, ALL_TOPICS));
    return tab;
  };
  const openVoter = () => addPage(room.open(host));
  const voters = [await openVoter(), await openVoter(), await openVoter()] as const;
  await serve(...voters);
  const openViewer = (browser = room.addBrowser()) => room.open(browser, toObserverLink(room.link));
  return {
    room,
    host,
    voters,
    serve,
    openVoter,
    openViewer,
    addViewer: (browser?: typeof host) => addPage(openViewer(browser)),
    pageOf: (tab: SimTab) => pages.get(tab) ?? expect.fail(),
    leader: () => room.tabs.find(({ isLeader }) => isLeader) ?? expect.fail('no leader'),
    connect: (
      { present, isViewer }: SimTab,
      addresses = [isViewer ? ANY_SERVER : `tab-${present.sid}`],
    ) => new ZooKeeper(present.clientWorld, { addresses }),
    /** Runs the simulation until the promise has settled. */
    finish: async <Value>(promise: Promise<Value>): Promise<Value> => {
      let isSettled = false;
      promise.then(
        () => (isSettled = true),
        () => (isSettled = true),
      );
      expect(await room.until(() => isSettled, 60_000)).toBe(true);
      return promise;
    },
  };
}

export type ViewedRoom = Awaited<ReturnType<typeof openViewedRoom>>;
