/** Keeps the outline of one run of a server up to date, from its memory and its events. It reads no file. */

import type { ConnectionEvent, ProbeEvent } from '../../core/ports/probe.ts';
import type { OpenConnection, ServerOutline, ZxidRange } from '../../core/ports/serverOutline.ts';
import type { ReportedStatus } from '../../core/ports/serverStatus.ts';
import { summarizeRecentTxns } from '../../core/quorum/leader/recentTxns.ts';
import type { CommittedProposal, ZKDatabase } from '../../core/storage/zkDatabase.ts';
import { type Epoch, makeZxid, type Zxid } from '../../core/wire/ids.ts';
import { MAX_CONNECTION_COUNT, MAX_RANGE_COUNT } from '../../events/recording/index.ts';
import { parseSeatAddress } from '../membership/seats/seats.ts';
import type { PublicNames } from './publicNames.ts';

type Database = Pick<
  ZKDatabase,
  'committedLog' | 'minCommittedLog' | 'maxCommittedLog' | 'unloggedZxid'
>;

export class OutlineTracker {
  readonly #sid: number;
  readonly #nowMs: () => number;
  /** The open connections, keyed by connection id. */
  readonly #connections = new Map<number, OpenConnection>();
  #connectionsAtMs: number;
  #committedZxid: Zxid | undefined;
  #log: Pick<ServerOutline, 'ranges' | 'recentTxns'> = { ranges: [], recentTxns: [] };
  #logKey = '';

  /** `nowMs` is the clock of the server's events. */
  constructor(sid: number, nowMs: () => number) {
    this.#sid = sid;
    this.#nowMs = nowMs;
    this.#connectionsAtMs = nowMs();
  }

  observe(event: ProbeEvent): void {
    if (event.topic === 'connection') this.#observeConnection(event);
    // Record the committed zxid from the event. After it stops serving, the server applies the rest
    // of its log, so its status no longer shows what was committed.
    if (event.type === 'serving' && event.zxid !== undefined) {
      if (event.zxid > (this.#committedZxid ?? 0n)) this.#committedZxid = event.zxid;
    }
  }

  describe(
    db: Database,
    { serving, zxid, epoch }: ReportedStatus,
    names: Pick<PublicNames, 'markTxns'>,
  ): ServerOutline {
    if (serving) this.#committedZxid = atLeastEpoch(zxid, epoch);
    const logKey = `${db.minCommittedLog} ${db.maxCommittedLog} ${serving}`;
    if (logKey !== this.#logKey) {
      const { committedLog } = db;
      this.#logKey = logKey;
      this.#log = {
        ranges: listRanges(committedLog),
        recentTxns: names.markTxns(summarizeRecentTxns(committedLog)),
      };
    }
    return {
      ...this.#log,
      committedZxid: this.#committedZxid,
      snapshotZxid: db.unloggedZxid,
      connections: [...this.#connections.values()].slice(-MAX_CONNECTION_COUNT),
      connectionsAtMs: this.#connectionsAtMs,
    };
  }

  #observeConnection(event: ConnectionEvent): void {
    const { port, connection } = event;
    if (port === 'client') return;
    if (event.type === 'opened') {
      // A learner sends its sid only in its first packet, but its address already contains the sid.
      const peer = parseSeatAddress(event.remote);
      if (peer === null) return;
      const [opener, acceptor] =
        event.direction === 'dialled' ? [this.#sid, peer] : [peer, this.#sid];
      this.#connections.set(connection, { port, opener, acceptor });
    } else if (!this.#connections.delete(connection)) return;
    this.#connectionsAtMs = this.#nowMs();
  }
}

/**
 * Raises a committed zxid to at least the start of `epoch`. Once a server serves in an epoch, all
 * earlier transactions are committed, even if the epoch has no transaction yet.
 */
function atLeastEpoch(zxid: Zxid, epoch: Epoch): Zxid {
  const start = makeZxid(epoch, 0n);
  return zxid > start ? zxid : start;
}

function listRanges(committedLog: readonly CommittedProposal[]): readonly ZxidRange[] {
  const ranges: { first: Zxid; last: Zxid }[] = [];
  for (const { zxid } of committedLog) {
    const range = ranges.at(-1);
    if (range !== undefined && zxid === range.last + 1n) range.last = zxid;
    else ranges.push({ first: zxid, last: zxid });
  }
  return ranges.slice(-MAX_RANGE_COUNT);
}
