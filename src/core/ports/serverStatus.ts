/**
 * What a server reports about itself to the pages that show it. It travels as one object, so a new field needs only its
 * source, its two encodings (`serverReport.ts` and `eventCodec.ts`) and its view. Pure.
 */

import { type Epoch, epoch, type SessionId, type Zxid, zxid } from '../wire/ids.ts';
import type { ServerState } from '../wire/serverStates.ts';
import type { ServerOutline } from './serverOutline.ts';

/** Limits each list of `ServerSessions`, so that a status stays small whatever the number of clients. */
export const MAX_LISTED_SESSION_COUNT = 24;

/** The sessions of a room's server. A _client_ is anything but a tab's own page: a phone, a guest, a bridge or a test. */
export interface ServerSessions {
  /** The number of clients' sessions that are connected. */
  readonly count: number;
  /** Their ids, unless there are too many. The lists travel only on peer links between servers. */
  readonly connected?: readonly SessionId[] | undefined;
  /** The latest clients' sessions that lost their connection here. They may have moved since. */
  readonly dropped?: readonly SessionId[] | undefined;
  /** The connected sessions of pages, each with the seat of its tab. */
  readonly pages?: readonly { readonly id: SessionId; readonly tab: number }[] | undefined;
}

/** What is known of the end of a server's log. The transactions between the two zxids may or may not be in it. */
export interface LogEnd {
  /** The log has everything up to here; 0 if nothing is known. After a SNAP, this can be the start of an epoch. */
  readonly hasUpTo: Zxid;
  /** The log has nothing after this; null if that is not known. Only this shows that the server lacks a transaction. */
  readonly lacksAfter: Zxid | null;
}

/** The last zxid that a leader sent a voter that is not connected to it, or the start of its epoch if it sent none. */
export interface LastSent {
  readonly voter: number;
  readonly zxid: Zxid;
}

export interface ReportedStatus {
  readonly state: ServerState;
  /** Whether it answers clients as part of a quorum. */
  readonly serving: boolean;
  /** True while it has no leader and answers only reads. `serving` is then false. */
  readonly readOnly?: boolean | undefined;
  /** True while it serves a tree that does not match its leader's digest. */
  readonly hasDiverged?: boolean | undefined;
  /** The last transaction the server has applied. */
  readonly zxid: Zxid;
  /** The last transaction on its disk, committed or not. */
  readonly loggedZxid: Zxid;
  /** The last epoch in which the server took part (`currentEpoch`). */
  readonly epoch: Epoch;
  /** While it synchronizes: how much it has received from its leader. Other tabs are not told. */
  readonly syncedBytes?: number | undefined;
  /** Only in a room. True until the server has read its disk. Its zxids and its epoch mean nothing yet. */
  readonly isLoading?: boolean | undefined;
  /** Only in a room. When `state` or `serving` last changed, by the clock of the server's events. A page uses it to tell which of the two is newer. */
  readonly roleChangedMs?: number | undefined;
  /** Only in a room. */
  readonly sessions?: ServerSessions | undefined;
  /** Only in a room. */
  readonly outline?: ServerOutline | undefined;
  /** Only in a room, from a leader that lacks some voters. */
  readonly lastSent?: readonly LastSent[] | undefined;
  /** Only in a room, while the server is stopped or frozen. A tab also fills it in for a voter that it does not hear. */
  readonly logEnd?: LogEnd | undefined;
  /** Only in a room, and only if there are any: the viewers that its tab has a peer link to. */
  readonly viewerCount?: number | undefined;
}

/** What only the pages that read their tree from this server need. It is paced. */
export interface LocalStatus {
  /** Changes with each ACL that the server sets, for which no watch fires. */
  readonly aclChangeCount?: number | undefined;
}

/** A change of an `urgent` field is announced and drawn at once. A `paced` one changes too often for that. */
const FIELDS: Readonly<Record<keyof ReportedStatus, 'urgent' | 'paced'>> = {
  state: 'urgent',
  serving: 'urgent',
  readOnly: 'urgent',
  hasDiverged: 'urgent',
  isLoading: 'urgent',
  roleChangedMs: 'paced',
  zxid: 'paced',
  loggedZxid: 'paced',
  epoch: 'urgent',
  syncedBytes: 'paced',
  sessions: 'paced',
  outline: 'paced',
  lastSent: 'paced',
  logEnd: 'urgent',
  viewerCount: 'paced',
};

export const NOT_STARTED: ReportedStatus = {
  state: 'LOOKING',
  serving: false,
  zxid: zxid(0n),
  loggedZxid: zxid(0n),
  epoch: epoch(0),
};

type Nullable = 'state' | 'zxid' | 'loggedZxid' | 'epoch';

/** A status as others know it. A server that is stopped or absent has no `state`, and an older recording has fewer fields. */
export type KnownStatus = Pick<ReportedStatus, 'serving'> & {
  readonly [Name in Nullable]: ReportedStatus[Name] | null;
} & {
  readonly [Name in Exclude<keyof ReportedStatus, Nullable | 'serving'>]?:
    | ReportedStatus[Name]
    | undefined;
};

/** Copies the status out of an object that has more fields. */
export const pickStatus = (source: KnownStatus): KnownStatus =>
  Object.fromEntries(Object.entries(source).filter(([name]) => name in FIELDS)) as KnownStatus;

const PACED = [
  ...Object.entries(FIELDS).flatMap(([name, pace]) => (pace === 'paced' ? [name] : [])),
  'aclChangeCount' satisfies keyof LocalStatus,
];

/** Compares two objects that contain a status. `paced` means that only such fields differ. */
export function compareStatus<Status extends Partial<KnownStatus>>(
  before: Status,
  after: Status,
): 'same' | 'paced' | 'urgent' {
  const changed = listDifferences(before, after);
  if (changed.length === 0) return 'same';
  return changed.every((name) => PACED.includes(name)) ? 'paced' : 'urgent';
}

function listDifferences(one: object, other: object): readonly string[] {
  return Object.keys({ ...one, ...other }).filter(
    (name) => !isEqual(Reflect.get(one, name), Reflect.get(other, name)),
  );
}

function isEqual(one: unknown, other: unknown): boolean {
  if (one === other) return true;
  if (typeof one !== 'object' || typeof other !== 'object' || one === null || other === null) {
    return false;
  }
  return listDifferences(one, other).length === 0;
}
