/** Goals about lost writes. */

import type { LabClientEvent } from '../../labClient.ts';
import type { LabWorld } from '../../labWorld.ts';
import { servingLeader } from '../../servingLeader.ts';
import type { ProbeRecord } from '../../../../core/ports/probe.ts';
import { parentPath } from '../../../../core/tree/paths.ts';
import type { Sid, Zxid } from '../../../../core/wire/ids.ts';
import { OpCode } from '../../../../core/wire/opCodes.ts';
import type { Goal } from '../goal.ts';
import { readZnodeText } from '../../znodeText.ts';

const WRITES: readonly number[] = [OpCode.create, OpCode.create2, OpCode.setData, OpCode.delete];

/** A server logs a client's write and later truncates it. */
export class LoggedWriteTruncated implements Goal {
  readonly #writes = new Set<Zxid>();
  readonly #saved = new Map<Sid, Zxid[]>();
  #isDropped = false;

  record({ sid, event }: ProbeRecord): void {
    if (event.topic === 'txn' && event.type === 'proposed' && WRITES.includes(event.txnType)) {
      this.#writes.add(event.zxid);
    } else if (event.topic === 'txn' && event.type === 'appended' && this.#writes.has(event.zxid)) {
      this.#saved.set(sid, [...(this.#saved.get(sid) ?? []), event.zxid]);
    } else if (event.topic === 'storage' && event.type === 'truncated') {
      this.#isDropped ||= (this.#saved.get(sid) ?? []).some((zxid) => zxid > event.zxid);
    }
  }

  missing(): string | null {
    return this.#isDropped ? null : 'No server has thrown away a write that it had saved.';
  }
}

/** The leader lacks a write that was acknowledged to a client. */
export class AcknowledgedWriteLost implements Goal {
  /**
   * The latest write to each path. `zxid` is null unless the write was acknowledged, and only an acknowledged write
   * can count as lost.
   */
  readonly #newest = new Map<string, { readonly data: string; readonly zxid: Zxid | null }>();
  /** Paths of ephemeral and sequential creates. These paths can be absent even though no write was lost. */
  readonly #exempt = new Set<string>();
  /** Paths that a client has asked to delete. */
  readonly #deleted = new Set<string>();

  client(_name: string, event: LabClientEvent): void {
    if (event.type !== 'asked' && event.type !== 'answered') return;
    const { request } = event;
    if (request.op === 'create' && request.kind !== 'persistent') this.#exempt.add(request.path);
    if (request.op === 'delete') {
      this.#newest.delete(request.path);
      this.#deleted.add(request.path);
    }
    if (request.op !== 'create' && request.op !== 'set') return;
    const zxid =
      event.type === 'answered' && event.outcome.kind === 'done' ? event.outcome.zxid : null;
    // Replies to different clients can arrive out of commit order.
    const newestZxid = this.#newest.get(request.path)?.zxid ?? null;
    if (zxid !== null && newestZxid !== null && zxid < newestZxid) return;
    this.#newest.set(request.path, { data: request.data, zxid });
  }

  missing({ ensemble }: LabWorld): string | null {
    const leader = servingLeader(ensemble);
    if (leader === null)
      return 'There is no leader. The next leader must be missing an acknowledged write.';
    const isLost = [...this.#newest].some(([path, { data, zxid }]) => {
      if (zxid === null || this.#exempt.has(path)) return false;
      return (
        readZnodeText(ensemble, leader, path) !== data &&
        this.#changedAt(ensemble, leader, path) <= zxid
      );
    });
    return isLost ? null : `Server ${leader} is the leader and has every acknowledged write.`;
  }

  /**
   * Returns the zxid at which the server last changed the znode, or 0 if it never had the znode. The caller needs
   * this because a write that was later overwritten or deleted is not lost. A deleted znode has no zxid, so the
   * `pzxid` of its nearest remaining ancestor is used.
   */
  #changedAt(ensemble: LabWorld['ensemble'], server: Sid, path: string): bigint {
    const tree = ensemble.memory(server);
    const node = tree?.getNode(path) ?? null;
    if (node !== null) return node.mzxid;
    if (!this.#deleted.has(path)) return 0n;
    let ancestor = parentPath(path);
    while (ancestor.length > 1 && tree?.getNode(ancestor) === null) ancestor = parentPath(ancestor);
    return tree?.getNode(ancestor)?.pzxid ?? 0n;
  }
}
