/**
 * Accepts learner connections on a leader's quorum port or a follower's observer master port
 * (`LearnerCnxAcceptor`).
 */

import { ANY_IPV4_HOST, joinHostPort } from '../../config/hostPort.ts';
import type { PeerConfig } from '../../config/peerConfig.ts';
import type { QuorumServer } from '../../config/quorumServer.ts';
import { LearnerHandler } from './learnerHandler.ts';
import type { LearnerMaster } from './learnerMaster.ts';

export interface AcceptorEvents {
  accepted(handler: LearnerHandler): void;
  /** Called if the port cannot be bound. */
  failed(reason: string): void;
}

/**
 * Listens on `port` until the master's scope closes, and creates a `LearnerHandler` for each
 * connection.
 */
export function acceptLearners(
  master: LearnerMaster,
  config: PeerConfig,
  self: QuorumServer,
  port: number,
  events: AcceptorEvents,
): void {
  const host = config.quorumListenOnAllIPs ? ANY_IPV4_HOST : self.endpoints[0].host;
  master.scope.world.network.listen(
    'quorum',
    joinHostPort(host, port),
    (connection) => {
      const handler = new LearnerHandler(master);
      events.accepted(handler);
      handler.stream.attach(connection);
      handler.start();
      return handler.stream;
    },
    (reason) => {
      events.failed(`learners cannot connect: ${reason}`);
    },
  );
}
