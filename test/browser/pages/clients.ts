/** A page that opens any number of clients without a seat, each with its own session. */

import { deriveSignallingUrl } from '../../../src/platform/browser/net/signallingUrl.ts';
import { openRoomClient } from '../../../src/platform/browser/openRoomClient.ts';
import { ZooKeeper } from '../../../src/client/zooKeeper.ts';
import { ANY_SERVER } from '../../../src/room/membership/seats/seats.ts';
import type { RoomClient } from '../../../src/room/session/roomClient.ts';
import { createDemo } from '../../../src/room/demo/director.ts';
import { Phone } from '../../../src/room/demo/phone.ts';
import { ErrorCode, KeeperError } from '../../../src/core/wire/errorCodes.ts';
import { parseRoomLink } from '../../../src/room/membership/invites/roomLink.ts';

interface Client {
  readonly member: RoomClient;
  readonly zk: ZooKeeper;
}

/** The options of the audience page. Its long session timeout also helps when a busy machine stalls this page. */
const OPTIONS = { addresses: [ANY_SERVER], sessionTimeoutMs: 40_000, maxReconnectPauseMs: 300 };

const opened: Client[] = [];

/** Waits for a change as an app would: reads, then reads again when its watch fires. */
async function untilRead(zk: ZooKeeper, path: string, text: string): Promise<void> {
  for (;;) {
    await zk.connected();
    let fired = (): void => {};
    const change = new Promise<void>((resolve) => (fired = resolve));
    try {
      const { data } = await zk.getData(path, () => fired());
      if (new TextDecoder().decode(data ?? new Uint8Array()) === text) return;
      await change;
    } catch (error) {
      // The next server has the same data.
      if (!(error instanceof KeeperError) || error.code !== ErrorCode.ConnectionLoss) throw error;
    }
  }
}

const phones: Phone[] = [];
const waits = new Set<() => void>();

/** Resolves with the milliseconds until the phones' state meets the condition. */
function timePhones(condition: () => boolean): Promise<number> {
  const fromMs = performance.now();
  return new Promise((resolve) => {
    const check = (): void => {
      if (condition() && waits.delete(check)) resolve(performance.now() - fromMs);
    };
    waits.add(check);
    check();
  });
}

function at<T>(list: readonly T[], index: number): T {
  const item = list[index];
  if (item === undefined) throw new Error(`this needs ${index + 1} clients`);
  return item;
}

/** The clients as phones in the demo. */
const demo = {
  /** Every error that a phone has shown. */
  errors: [] as string[],
  async join(): Promise<number> {
    const { zk } = at(opened, 0);
    if ((await zk.exists('/demo')) === null) await createDemo(zk);
    const changed = (): void => {
      demo.errors.push(...phones.flatMap(({ participant }) => participant.error ?? []));
      waits.forEach((check) => check());
    };
    phones.push(
      ...opened.map(({ member }) => new Phone(member.clientWorld, [ANY_SERVER], changed)),
    );
    return timePhones(() => phones.every(({ isOnline }) => isOnline));
  },
  async timeColour(wanted: string): Promise<number> {
    const timed = timePhones(() => phones.every(({ colour }) => colour === wanted));
    await at(opened, 0).zk.setData('/demo/colour', wanted);
    return timed;
  },
  /** Resolves when all have a place in the queue. */
  async queue(): Promise<void> {
    for (const phone of phones) phone.queue();
    await timePhones(() =>
      phones.every(({ aheadCount, outcome }) => (aheadCount ?? outcome) !== null),
    );
  },
  /** Closes some phones' pages, which leaves their sessions to expire. */
  walkOut(count: number): void {
    for (const { member } of opened.slice(0, count)) member.leave();
  },
  /** All queue. Returns how long each of the first passes took. */
  async timePasses(count: number): Promise<number[]> {
    const holder = () => phones.find(({ turn }) => turn === 'holding');
    for (const phone of phones) phone.queue();
    await timePhones(() => holder() !== undefined);
    const times: number[] = [];
    while (times.length < count) {
      const former = holder();
      former?.leave();
      times.push(await timePhones(() => ![undefined, former].includes(holder())));
    }
    return times;
  },
  /** Their demo sessions, once all are online. */
  async sessions(): Promise<string[]> {
    await timePhones(() => phones.every(({ isOnline }) => isOnline));
    const { zk } = at(opened, 0);
    const stats = await Promise.all(phones.map(({ name }) => zk.exists(`/demo/workers/${name}`)));
    return stats.map((stat) => String(stat?.ephemeralOwner));
  },
};

const clients = {
  demo,
  /** The transport of each client's link. */
  transports: () => opened.map(({ member }) => member.server?.via ?? null),
  /** Resolves when all of them have sessions. */
  async open(link: string, count: number): Promise<void> {
    const parsed = parseRoomLink(link);
    if (parsed.kind !== 'room') throw new Error('not a room link');
    const signallingUrl = deriveSignallingUrl(location);
    for (let index = 0; index < count; index++) {
      const member = openRoomClient(parsed.link, signallingUrl, () => {}, true);
      opened.push({ member, zk: new ZooKeeper(member.clientWorld, OPTIONS) });
    }
    await Promise.all(opened.map(({ zk }) => zk.connected()));
  },
  /** The server that each client is connected to, or null while it is disconnected. */
  servers: (): readonly (number | null)[] => opened.map(({ member }) => member.server?.sid ?? null),
  /**
   * Resolves once every client has read this text at `path`, with the time of the last read on the
   * clock that all tabs share.
   */
  async allRead(path: string, text: string): Promise<number> {
    await Promise.all(opened.map(({ zk }) => untilRead(zk, path, text)));
    return performance.timeOrigin + performance.now();
  },
  /** What each client reads at `path`. */
  read: (path: string): Promise<readonly string[]> =>
    Promise.all(
      opened.map(async ({ zk }) => {
        await zk.sync(path);
        return new TextDecoder().decode((await zk.getData(path)).data ?? new Uint8Array());
      }),
    ),
};

declare global {
  var tabkeeperClients: typeof clients | undefined;
}

globalThis.tabkeeperClients = clients;
