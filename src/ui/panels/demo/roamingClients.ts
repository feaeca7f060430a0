/** Opens a page's demo clients. They try the page's own server first, and then the voters that serve. */

import type { ZooKeeper } from '../../../client/zooKeeper.ts';
import type { Network } from '../../../core/ports/network.ts';
import type { RoomTab } from '../../../platform/browser/roomTab.ts';
import { openDemoClient } from '../../../room/demo/participant.ts';
import { formatSeatHost } from '../../../room/membership/seats/seats.ts';

/**
 * Five placeholder addresses. A client divides its session timeout among its addresses, so each
 * connection attempt gets a fifth of it.
 */
const ADDRESSES = Array.from({ length: 5 }, () => 'any server');

export class RoamingClients {
  /** The server of the latest attempt. */
  sid: number;
  readonly #server: RoomTab;

  constructor(server: RoomTab) {
    this.#server = server;
    this.sid = server.sid;
  }

  open(chroot?: string): ZooKeeper {
    const server = this.#server;
    const world = server.clients.clientWorld;
    let attempt = 0;
    const network: Network = {
      listen: (...args) => world.network.listen(...args),
      connect: (_address, port, handler) => {
        // Use only voters as fallbacks, because every tab has a peer link to them.
        const others = server
          .members()
          .filter(
            ({ isSelf, kind, link }) => !isSelf && kind === 'participant' && link?.state === 'up',
          );
        const serving = others.filter((member) => member.serving);
        // A viewer starts at the voter that it reads from.
        const home = server.withServer?.running === true ? server.sid : server.status().readsFrom;
        const sids = home ? [home, ...serving.map(({ sid }) => sid)] : others.map(({ sid }) => sid);
        this.sid = Number(sids[attempt++ % sids.length] ?? server.sid);
        return world.network.connect(formatSeatHost(this.sid), port, handler);
      },
    };
    const zk = openDemoClient({ ...world, network }, ADDRESSES, chroot);
    zk.on('state', (state) => {
      if (state === 'connected') attempt = 0;
    });
    return zk;
  }
}
