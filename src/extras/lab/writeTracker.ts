/** Tracks one write of a run from its client to the servers' disks. */

import { DiskHistory } from '../../platform/sim/diskHistory.ts';
import type { SimEnsemble } from '../../platform/sim/ensemble.ts';
import type { SessionId, Sid, Zxid } from '../../core/wire/ids.ts';
import { OpCode } from '../../core/wire/opCodes.ts';
import { decodeTxn } from '../../core/wire/txns.ts';
import type { LabClientEvent, RequestResult } from './labClient.ts';
import type { LabListener } from './labWorld.ts';
import type { Run } from '../../inspect/runs/run.ts';
import { parseWriteTarget } from './scriptWrites.ts';

/** Identifies a write by session and request id. Unlike the zxid, these are the same in every simulated continuation. */
export interface WriteId {
  readonly session: SessionId;
  readonly request: number;
}

export class WriteTracker implements LabListener {
  /** No server events are needed. Command events are delivered regardless of the topics. */
  readonly topics = [];
  readonly #at: number;
  readonly #client: string;
  #commandCount = 0;
  #session: SessionId | null = null;
  #id: WriteId | null = null;
  #outcome: RequestResult | null = null;

  /** `at` is the index of the write among the run's commands. */
  constructor({ commands }: Run, at: number) {
    this.#at = at;
    this.#client = parseWriteTarget(commands[at]?.command ?? '').client;
  }

  /** The write's id, or null until the client has a session and has sent the write. */
  get id(): WriteId | null {
    return this.#id;
  }

  /** The result that the client received, or null while the write is pending. */
  get outcome(): RequestResult | null {
    return this.#outcome;
  }

  /**
   * Whether the write was rejected. Either the client got an error, or a server's log has an error
   * transaction in place of the write.
   */
  isRefused(ensemble: SimEnsemble): boolean {
    const id = this.#id;
    return (
      this.#outcome?.kind === 'refused' ||
      (id !== null && ensemble.sids.some((sid) => readDisk(ensemble, sid, id).hasError))
    );
  }

  record({ event }: Parameters<LabListener['record']>[0]): void {
    if (event.topic === 'room' && event.type === 'deed') this.#commandCount++;
  }

  client(name: string, event: LabClientEvent): void {
    if (name !== this.#client) return;
    if (event.type === 'connected') this.#session = event.sessionId;
    else if (
      event.type === 'asked' &&
      this.#commandCount === this.#at + 1 &&
      this.#session !== null
    ) {
      this.#id ??= { session: this.#session, request: event.id };
    } else if (event.type === 'answered' && event.id === this.#id?.request) {
      this.#outcome = event.outcome;
    }
  }
}

/** Reports whether the write is on the server's disk. On a serving leader, such a write is treated as committed. */
export function hasWrite(ensemble: SimEnsemble, server: Sid, id: WriteId): boolean {
  const { history, found } = readDisk(ensemble, server, id);
  if (found !== null) return true;
  // The write may be in a snapshot that precedes this log. In that case, look up its zxid in another server's log.
  if (history.snapshotZxid === null) return false;
  const elsewhere = ensemble.sids
    .filter((sid) => sid !== server)
    .map((sid) => readDisk(ensemble, sid, id).found)
    .find((zxid) => zxid !== null);
  return elsewhere !== undefined && history.holds(elsewhere);
}

function readDisk(
  ensemble: SimEnsemble,
  server: Sid,
  { session, request }: WriteId,
): { readonly history: DiskHistory; readonly found: Zxid | null; readonly hasError: boolean } {
  let found: Zxid | null = null;
  let hasError = false;
  const history = new DiskHistory(ensemble.machine(server).disk, (zxid, transaction) => {
    const { clientId, cxid, type } = decodeTxn(transaction).header;
    if (clientId !== session || cxid !== request) return;
    // A rejected write is logged as an error transaction.
    if (type === OpCode.error) hasError = true;
    else found = zxid;
  });
  history.update({ kind: 'crashed' });
  return { history, found, hasError };
}
