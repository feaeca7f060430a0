/**
 * The first processor of a read-only server (`ReadOnlyRequestProcessor`). It passes reads on, opens
 * and closes local sessions, and refuses everything that needs a leader.
 */

import { isQuorumType, type Request } from '../../server/request.ts';
import type { RequestProcessor } from '../../server/requestProcessor.ts';
import { ErrorCode } from '../../wire/errorCodes.ts';
import { OpCode } from '../../wire/opCodes.ts';
import type { ReadOnlyZooKeeperServer } from './readOnlyZooKeeperServer.ts';

const needsLeader = (type: number): boolean => isQuorumType(type) || type === OpCode.sync;

export class ReadOnlyRequestProcessor implements RequestProcessor {
  readonly #server: ReadOnlyZooKeeperServer;
  readonly #next: RequestProcessor;

  constructor(server: ReadOnlyZooKeeperServer, next: RequestProcessor) {
    this.#server = server;
    this.#next = next;
  }

  processRequest(request: Request): void {
    const { type, sessionId, cnxn } = request;
    if (type === OpCode.createSession) this.#createSession(request);
    else if (type === OpCode.closeSession) {
      this.#server.endSession(sessionId, false);
      this.#reply(request, ErrorCode.Ok);
      cnxn?.closeAfterReplies('client_closed_session');
    } else if (needsLeader(type)) this.#reply(request, ErrorCode.NotReadOnly);
    else this.#next.processRequest(request);
  }

  shutdown(): void {
    this.#next.shutdown();
  }

  /**
   * A global session is a write. Like ZooKeeper, the server refuses it with an ordinary reply in
   * place of a ConnectResponse, and reads nothing more from the connection.
   */
  #createSession(request: Request): void {
    if (this.#server.hasLocalSessions) return this.#next.processRequest(request);
    this.#server.sessionTracker.removeSession(request.sessionId);
    this.#reply(request, ErrorCode.NotReadOnly);
  }

  #reply({ cnxn, sessionId, cxid, type, createTimeMs }: Request, errorCode: number): void {
    if (cnxn === null) return;
    const { lastProcessedZxid: zxid, world } = this.#server;
    this.#server.requestFinished(cnxn);
    if (world.probe.watches('request')) {
      world.probe.emit({
        topic: 'request',
        type: 'replied',
        sessionId,
        connection: cnxn.id,
        xid: cxid,
        op: type,
        zxid,
        errorCode,
        tookMs: world.clock.now() - createTimeMs,
      });
    }
    cnxn.sendReply(cxid, zxid, errorCode, null);
  }
}
