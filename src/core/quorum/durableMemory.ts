/**
 * Brings the in-memory database back in line with the disk between roles, so that a server leads
 * with the same history it voted with. While a role is active, the role owns the database.
 */

import { assert } from '../base/assert.ts';
import { isRuleOff } from '../base/ruleSwitches.ts';
import type { Request } from '../server/request.ts';
import type { ZKDatabase } from '../storage/zkDatabase.ts';
import { counterOf, SUSPECT_ZXID, type Zxid } from '../wire/ids.ts';
import { initConfigInZKDatabase } from './configNode.ts';
import type { DynamicConfig } from './dynamicConfig.ts';
import type { RoleScope } from './roleScope.ts';

export class DurableMemory {
  readonly #db: ZKDatabase;
  readonly #configs: DynamicConfig;
  readonly #scope: RoleScope;
  #isStale = false;

  constructor(db: ZKDatabase, configs: DynamicConfig, scope: RoleScope) {
    this.#db = db;
    this.#configs = configs;
    this.#scope = scope;
  }

  /** Loads the database from disk. */
  load(loaded: (zxid: Zxid) => void): void {
    this.#db.load(
      this.#scope.diskCallback(({ zxid }) => {
        this.#isStale = false;
        initConfigInZKDatabase(this.#db, this.#configs.active);
        loaded(zxid);
      }),
    );
  }

  /** Marks the in-memory state as out of sync with the log, which forces a reload. */
  markStale(): void {
    this.#isStale = true;
  }

  /**
   * Applies logged transactions that were never committed here. They are part of this server's
   * history too.
   */
  fastForward(logged: Iterable<Request>): void {
    if (isRuleOff(this.#scope.world.switches, 'fix-2845')) return;
    for (const { header, txn, digest, txnBytes, zxid } of logged) {
      if (zxid > this.#db.lastAppendedZxid || this.#isStale) return;
      assert(header !== null && txnBytes !== null, 'a logged request must have a transaction');
      this.#db.processTxn(header, txn, digest);
      this.#db.addCommittedProposal(zxid, txnBytes);
    }
  }

  /**
   * Flushes the log and reloads the database if it differs from the disk. Must complete before the
   * server votes.
   */
  reconcile(settled: () => void): void {
    this.#db.flush(
      this.#scope.diskCallback(() => {
        this.#revertEmptyEpoch();
        if (!this.#isStale && this.#isDurable()) settled();
        else this.load(settled);
      }),
    );
  }

  #isDurable(): boolean {
    // Before ZOOKEEPER-2845, memory was kept even if the log was ahead of it.
    if (isRuleOff(this.#scope.world.switches, 'fix-2845')) return true;
    const durable = this.#db.lastDurableZxid;
    return durable === SUSPECT_ZXID || durable === this.#db.tree.lastProcessedZxid;
  }

  /**
   * A new leader sets its last zxid to (epoch, 0). This reverts that if no transaction followed.
   */
  #revertEmptyEpoch(): void {
    const { tree, lastDurableZxid } = this.#db;
    if (counterOf(tree.lastProcessedZxid) !== 0n || lastDurableZxid === SUSPECT_ZXID) return;
    if (tree.lastProcessedZxid > lastDurableZxid && this.#wasLastApplied(lastDurableZxid)) {
      tree.lastProcessedZxid = lastDurableZxid;
    }
  }

  #wasLastApplied(zxid: Zxid): boolean {
    const { committedLog } = this.#db;
    const last = committedLog[committedLog.length - 1];
    return last === undefined || last.zxid === zxid;
  }
}
