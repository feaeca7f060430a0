/** Opens a page's demo clients. They try the page's own server first, and then the voters that serve. */

import type { ZooKeeper } from '../../../client/zooKeeper.ts';
import type { Network } from '../../../core/ports/network.ts';
import type { TabServer } from '../../../platform/browser/tabServer.ts';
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
  readonly #server: TabServer;

  constructor(server: TabServer) {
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
        // Use only voters as fallbacks, because the leader may refuse every write that a viewer's
        // observer forwards.
        const others = server
          .members()
          .filter(
            ({ isSelf, kind, link }) => !isSelf && kind === 'participant' && link?.state === 'up',
          );
        const serving = others.filter((member) => member.serving);
        const sids = server.running
          ? [server.sid, ...serving.map(({ sid }) => sid)]
          : others.map(({ sid }) => sid);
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
