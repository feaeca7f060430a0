/**
 * The list of fault kinds for chaos runs, each defined in `faults/`. The `Fault` type, the injector and the expected
 * coverage are all derived from it.
 */

import { clientLink, pauseClients } from './faults/clients.ts';
import { crashAt } from './faults/crashAt.ts';
import { blackout, crash, restart, stop } from './faults/crashes.ts';
import { bitFlip, wipe } from './faults/damage.ts';
import { diskError, slowDisk, stall } from './faults/disks.ts';
import type { FaultRandom, DrawnFaultKind, FaultKind } from './faults/faultKind.ts';
import { lateAnswers } from './faults/lateAnswers.ts';
import { halfOpen, heldLink, proxy, refuse, reset, slowLink, slowReader } from './faults/links.ts';
import { loneCandidate } from './faults/loneCandidate.ts';
import { repairAll } from './faults/faultContext.ts';
import { partition } from './faults/partition.ts';
import { freeze, wallJump } from './faults/pauses.ts';
import { changeMembers } from './faults/changeMembers.ts';
import { reconfig } from './faults/reconfig.ts';
import { muteLeader, singleAck } from './faults/unheardLeaders.ts';
import { tailSnapshot, tornSnapshot } from './faults/zooKeeperSnapshots.ts';

/** Repairs run in this order: crash triggers, links, disks, frozen servers. */
const KINDS = {
  crash,
  crashAt,
  blackout,
  stop,
  restart,
  partition,
  halfOpen,
  heldLink,
  reset,
  refuse,
  slowLink,
  slowReader,
  clientLink,
  proxy,
  lateAnswers,
  muteLeader,
  singleAck,
  loneCandidate,
  stall,
  slowDisk,
  diskError,
  bitFlip,
  wipe,
  tailSnapshot,
  tornSnapshot,
  freeze,
  wallJump,
  changeMembers,
  reconfig,
  pauseClients,
  repairAll,
};

type Kinds = typeof KINDS;
export type FaultName = keyof Kinds;
type DataOf<Kind> = Kind extends FaultKind<infer Data> ? Data : never;
/** The kinds whose definitions have this property. */
type NameWith<Property extends string> = {
  [N in FaultName]: Kinds[N] extends Readonly<Record<Property, unknown>> ? N : never;
}[FaultName];
/** Kinds that can be drawn on their own. */
export type DrawnName = NameWith<'draw'>;

export type FaultOf<Name extends FaultName> = {
  [N in Name]: { readonly kind: N; readonly atMs: number } & DataOf<Kinds[N]>;
}[Name];
/** A fault in a plan. It is plain data. */
export type Fault = FaultOf<FaultName>;

export const FAULT_NAMES = Object.keys(KINDS) as readonly FaultName[];
export const FAULT_KINDS: { readonly [N in FaultName]: FaultKind<FaultOf<N>> } = KINDS;
const DRAWN_KINDS: { readonly [N in DrawnName]: DrawnFaultKind<DataOf<Kinds[N]>> } = KINDS;

export function faultText<Name extends FaultName>(fault: FaultOf<Name>): string {
  return FAULT_KINDS[fault.kind].text(fault);
}

export function drawFault<Name extends DrawnName>(
  kind: Name,
  atMs: number,
  faultRandom: FaultRandom,
): FaultOf<Name> {
  return { kind, atMs, ...DRAWN_KINDS[kind].draw(faultRandom) };
}

const isScattered = (name: FaultName): name is NameWith<'stream'> => 'stream' in KINDS[name];

/** Kinds that are drawn from their own random streams, with the stream labels. */
export const SCATTERED = FAULT_NAMES.filter(isScattered).map((kind) => ({
  kind,
  stream: KINDS[kind].stream,
}));
