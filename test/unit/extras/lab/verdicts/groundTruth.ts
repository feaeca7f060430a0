/** What really became of a run's requests, read from the simulator's disks and clients. Server events only say when to look. */

import type { SessionId, Sid, Zxid } from '../../../../../src/core/wire/ids.ts';
import { OpCode } from '../../../../../src/core/wire/opCodes.ts';
import { decodeTxn } from '../../../../../src/core/wire/txns.ts';
import type {
  LabClientEvent,
  LabClientRequest,
  RequestResult,
} from '../../../../../src/extras/lab/labClient.ts';
import { Playback, type RunPosition } from '../../../../../src/extras/lab/playback.ts';
import type { Run } from '../../../../../src/inspect/runs/run.ts';
import { DiskHistory } from '../../../../../src/platform/sim/diskHistory.ts';

export interface TrueRequest {
  readonly client: string;
  readonly request: LabClientRequest;
  /** The session and the request's number, as in the header of its transaction. */
  readonly key: string;
  readonly sentMs: number;
  answeredMs: number;
  outcome: RequestResult | null;
}

export const isWrite = ({ request: { op } }: TrueRequest): boolean =>
  op !== 'read' && op !== 'sync';

interface Entry {
  readonly zxid: Zxid;
  readonly isRefused: boolean;
}

export class GroundTruth {
  readonly playback: Playback;
  readonly requests: TrueRequest[] = [];
  /** The clients that have left, or were told that their session expired. */
  readonly knowsOfLoss = new Set<string>();
  readonly syncMethods = new Set<string>();
  newestLeader: Sid | null = null;
  /** The writes that each server's log has had at any time since its last wipe. */
  readonly #everLogged = new Map<Sid, Map<string, Entry>>();
  readonly #entries = new Map<string, Entry>();
  /** For each transaction that a disk has had, the one before it in that log. */
  readonly #previous = new Map<Zxid, { readonly key: string; readonly before: Zxid | null }>();
  /** The last transaction on each leader's disk when it established its epoch. */
  readonly #epochStarts = new Map<bigint, Zxid>();
  readonly #sessions = new Map<string, SessionId>();
  readonly #byId = new Map<string, TrueRequest>();

  constructor(run: Run) {
    this.playback = new Playback(run, {
      record: ({ sid, event }) => {
        if (event.type === 'flushed') this.#readDisk(sid);
        if (event.type === 'established') this.#noteEpoch(sid, event.epoch);
        if (event.type === 'syncChosen') this.syncMethods.add(event.sync);
        if (event.type === 'deed' && event.parsed?.verb === 'leave')
          this.knowsOfLoss.add(event.parsed.client);
        if (event.type !== 'deed' || event.parsed?.verb !== 'wipe') return;
        for (const wiped of this.ensemble.sids)
          if (event.parsed.servers.includes(Number(wiped))) this.#everLogged.delete(wiped);
      },
      client: (name, event) => this.#readClient(name, event),
    });
  }

  get ensemble(): Playback['world']['ensemble'] {
    return this.playback.world.ensemble;
  }

  playTo({ eventCount, commandCount }: RunPosition): void {
    const { playback } = this;
    while (
      playback.position.eventCount < eventCount ||
      playback.position.commandCount < commandCount
    )
      playback.playTo(
        { eventCount: 0, commandCount: playback.position.commandCount + 1, timeMs: 0 },
        1,
      );
  }

  /** Where any disk has had the write. */
  entryOf({ key }: TrueRequest): Entry | undefined {
    return this.#entries.get(key);
  }

  /** Whether the server's disk has the write now. That is in its log, or in its snapshot. */
  isOnDisk(sid: Sid, write: TrueRequest): boolean {
    const { logged, snapshotZxid } = this.#readDisk(sid);
    const zxid = this.entryOf(write)?.zxid;
    if (logged.has(write.key)) return true;
    if (zxid === undefined || snapshotZxid === null || zxid > snapshotZxid) return false;
    return this.#historyUpTo(snapshotZxid).has(write.key);
  }

  /** The servers that once logged the write, and have since removed it from an intact disk. */
  listDroppers(write: TrueRequest): readonly Sid[] {
    return [...this.#everLogged]
      .filter(([sid, entries]) => entries.has(write.key) && !this.isOnDisk(sid, write))
      .map(([sid]) => sid);
  }

  /** The transactions that lead up to a snapshot. One at the start of an epoch has that leader's whole history. */
  #historyUpTo(snapshotZxid: Zxid): ReadonlySet<string> {
    const keys = new Set<string>();
    let at: Zxid | null = snapshotZxid;
    if (!this.#previous.has(at)) at = this.#epochStarts.get(at >> 32n) ?? null;
    for (
      let txn = at && this.#previous.get(at);
      txn;
      txn = txn.before && this.#previous.get(txn.before)
    )
      keys.add(txn.key);
    return keys;
  }

  #readDisk(sid: Sid): { logged: ReadonlySet<string>; snapshotZxid: Zxid | null } {
    const txns: (Entry & { readonly key: string })[] = [];
    const history = new DiskHistory(this.ensemble.machine(sid).disk, (zxid, bytes) => {
      const { clientId, cxid, type } = decodeTxn(bytes).header;
      const isSession = type === OpCode.createSession || type === OpCode.closeSession;
      const key = isSession ? `session ${zxid}` : `${clientId} ${cxid}`;
      txns.push({ zxid, key, isRefused: type === OpCode.error });
    });
    history.update({ kind: 'crashed' });
    txns.sort((one, other) => Number(one.zxid - other.zxid));
    const everLogged = this.#everLogged.get(sid) ?? new Map<string, Entry>();
    this.#everLogged.set(sid, everLogged);
    for (const [at, txn] of txns.entries()) {
      everLogged.set(txn.key, txn);
      this.#entries.set(txn.key, txn);
      const before = txns[at - 1]?.zxid ?? this.#lastIn(history.snapshotZxid);
      if (!this.#previous.has(txn.zxid) && (before ?? 0n) < txn.zxid)
        this.#previous.set(txn.zxid, { key: txn.key, before });
    }
    return { logged: new Set(txns.map(({ key }) => key)), snapshotZxid: history.snapshotZxid };
  }

  #lastIn(snapshotZxid: Zxid | null): Zxid | null {
    if (snapshotZxid === null || this.#previous.has(snapshotZxid)) return snapshotZxid;
    return this.#epochStarts.get(snapshotZxid >> 32n) ?? null;
  }

  #noteEpoch(sid: Sid, epoch: bigint): void {
    this.newestLeader = sid;
    const { snapshotZxid, logged } = this.#readDisk(sid);
    const zxids = [...logged].flatMap((key) => this.#entries.get(key)?.zxid ?? []);
    const last = zxids.at(-1) ?? this.#lastIn(snapshotZxid);
    if (last !== null) this.#epochStarts.set(epoch, last);
  }

  #readClient(client: string, event: LabClientEvent): void {
    const { nowMs } = this.playback.world.time;
    if (event.type === 'connected') this.#sessions.set(client, event.sessionId);
    if (event.type === 'lost' && event.expired) this.knowsOfLoss.add(client);
    if (event.type === 'asked') {
      const key = `${this.#sessions.get(client)} ${event.id}`;
      const asked = {
        client,
        request: event.request,
        key,
        sentMs: nowMs,
        answeredMs: Infinity,
        outcome: null,
      };
      this.requests.push(asked);
      this.#byId.set(`${event.id} ${client}`, asked);
    } else if (event.type === 'answered') {
      Object.assign(this.#byId.get(`${event.id} ${client}`) ?? {}, {
        outcome: event.outcome,
        answeredMs: nowMs,
      });
    }
  }
}
