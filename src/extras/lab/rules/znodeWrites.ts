/** The acknowledged writes to one znode in zxid order, and the writes that are still pending. */

import type { SessionId, Zxid } from '../../../core/wire/ids.ts';
import type { LabClientRequest } from '../labClient.ts';
import type { ClientTimestamp } from './clientViolation.ts';

export interface AcknowledgedWrite extends ClientTimestamp {
  readonly zxid: Zxid;
  /** Null for a delete. */
  readonly data: string | null;
  /** The owning session, if the znode is ephemeral. */
  readonly owner: SessionId | null;
}

type WriteRequest =
  | Extract<LabClientRequest, { op: 'create' | 'set' }>
  | { readonly op: 'delete'; readonly path: string };

export const isWrite = (request: LabClientRequest): request is WriteRequest =>
  request.op === 'create' || request.op === 'set' || request.op === 'delete';

/** Maximum number of writes kept per znode. No reply lags this far behind, so older writes can be dropped. */
const MAX_WRITES_COUNT = 1_000;

export class ZnodeWrites {
  readonly #writes: AcknowledgedWrite[] = [];
  /** Writes without a reply, which may or may not have been applied. Keyed by request id and client. */
  readonly #pending = new Map<string, WriteRequest>();

  requestSent(client: string, id: number, request: WriteRequest): void {
    this.#pending.set(`${id} ${client}`, request);
  }

  replyReceived(client: string, id: number): void {
    this.#pending.delete(`${id} ${client}`);
  }

  acknowledged(
    moment: ClientTimestamp,
    zxid: Zxid,
    request: WriteRequest,
    session: SessionId | null,
  ): void {
    const at = this.#writes.findLastIndex((write) => write.zxid < zxid) + 1;
    const owner =
      request.op === 'create'
        ? request.kind === 'ephemeral'
          ? session
          : null
        : (this.#writes[at - 1]?.owner ?? null);
    const data = request.op === 'delete' ? null : request.data;
    this.#writes.splice(at, 0, { ...moment, zxid, data, owner });
    if (this.#writes.length > MAX_WRITES_COUNT) this.#writes.shift();
  }

  /**
   * Returns the latest write that a reply must reflect. That is a write whose zxid is at most
   * `zxid`, or that was acknowledged no later than `acknowledgedByMs`.
   */
  latest(zxid: Zxid, acknowledgedByMs: number): AcknowledgedWrite | undefined {
    return this.#writes.findLast((write) => write.zxid <= zxid || write.timeMs <= acknowledgedByMs);
  }

  /**
   * Reports whether a pending write could have produced `data`, which is null if the znode does not exist and undefined
   * if it exists with unknown data.
   */
  isExplainedByPendingWrite(data: string | null | undefined): boolean {
    return [...this.#pending.values()].some((request) => {
      if (request.op === 'delete') return data === null;
      return data === undefined || data === request.data;
    });
  }
}
