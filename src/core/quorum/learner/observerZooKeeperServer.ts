/**
 * An observer's request pipeline. It is like a follower's, but receives only committed transactions
 * (`ObserverZooKeeperServer`).
 */

import { observersKeepLog } from '../../config/makePeerConfig.ts';
import type { Request } from '../../server/request.ts';
import { SyncRequestProcessor } from '../../server/syncRequestProcessor.ts';
import type { MonitorValue } from '../../server/zooKeeperServer.ts';
import { sid as sidOf } from '../../wire/ids.ts';
import { LearnerZooKeeperServer } from './learnerZooKeeperServer.ts';
import type { Observer } from './observer.ts';
import type { RolePeer } from '../role.ts';
import type { RoleScope } from '../roleScope.ts';

export class ObserverZooKeeperServer extends LearnerZooKeeperServer {
  readonly mode = 'observer';
  readonly #observer: Observer;

  constructor(peer: RolePeer, observer: Observer, scope: RoleScope) {
    super(peer, observer, scope);
    this.#observer = observer;
  }

  override monitorValues(): readonly MonitorValue[] {
    const masterSid = this.#observer.masterSid ?? NO_SID;
    return [...super.monitorValues(), ['observer_master_id', masterSid]];
  }

  /** Logs a committed transaction if the observer has a log (`syncEnabled`), and applies it. */
  commitRequest(request: Request): void {
    this.syncProcessor?.processRequest(request);
    this.passCommitted(request);
  }

  protected override setupRequestProcessors(): void {
    super.setupRequestProcessors();
    if (observersKeepLog(this.peer.config))
      this.syncProcessor = new SyncRequestProcessor(this, null);
  }
}

/** ZooKeeper's value for an observer without a master. */
const NO_SID = sidOf(-1);
