/** A page that opens any number of clients without a seat, each with its own session. */

import { deriveSignallingUrl } from '../../../src/platform/browser/net/signallingUrl.ts';
import { openRoomClient } from '../../../src/platform/browser/openRoomClient.ts';
import { ZooKeeper } from '../../../src/client/zooKeeper.ts';
import { ANY_SERVER, type RoomClient } from '../../../src/room/session/roomClient.ts';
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

const clients = {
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
