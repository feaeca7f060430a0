/** The injected faults that are active after an event. Pure. */

import type { ActiveFault, Fault, ProcessState } from '../../core/ports/command.ts';
import type { ProbeEvent, ProbeRecord, RoomEvent } from '../../core/ports/probe.ts';
import { isFault } from '../../faults/command.ts';
import { applyFault, getProcessState } from '../../faults/faultState.ts';

/** Why a server does not run, although its tab is open. */
export type Halt = Exclude<ProcessState, 'running'>;

export const isRoomFault = (event: ProbeEvent): boolean =>
  event.type === 'deed' && event.faults !== undefined;

/**
 * Returns the process command that the event records, such as a crash, or null. A room records the command as a `deed`
 * event. The lab and Node record a `presence` event instead, except for a wipe.
 */
export function readProcessCommand(event: ProbeEvent): Extract<Fault, { servers: unknown }> | null {
  if (event.type === 'presence' && event.byHand)
    return { verb: event.byHand, servers: [Number(event.peer)] };
  return event.type === 'deed' && event.parsed && 'servers' in event.parsed ? event.parsed : null;
}

/**
 * Returns the faults that are active after a command. Outside a room, process faults are left out, because `presence`
 * events report them.
 */
export function faultsAfter(
  active: readonly ActiveFault[],
  { faults, parsed }: Extract<RoomEvent, { type: 'deed' }>,
  known: readonly number[],
): readonly ActiveFault[] {
  if (faults !== undefined) return faults;
  if (parsed === undefined || !isFault(parsed) || 'servers' in parsed) return active;
  const servers = [...new Set([...known, ...('groups' in parsed ? parsed.groups.flat() : [])])];
  return applyFault({ servers, active }, parsed).active;
}

export function findHalt(active: readonly ActiveFault[], server: number): Halt | null {
  const state = getProcessState({ servers: [], active }, server);
  return state === 'running' ? null : state;
}

/**
 * Whether a room's command breaks or releases a link to a crashed server. Such a command is a side
 * effect of the crash, not a separate fault.
 */
export function isOnDeadLink(event: ProbeEvent): boolean {
  if (event.type !== 'deed') return false;
  const { parsed, faults = [] } = event;
  const ends =
    parsed?.verb === 'release'
      ? [parsed.way.from, parsed.way.to]
      : parsed?.verb === 'break'
        ? parsed.between
        : [];
  return ends.some((sid) => findHalt(faults, sid) === 'crashed');
}

export type Cut = Extract<ActiveFault, { readonly from: number }>;

/** Whether the fault holds all messages from one server to another. */
export const cutsLink = (fault: ActiveFault): fault is Cut =>
  fault.kind === 'partition' || (fault.kind === 'delay' && fault.delayMs === Infinity);

/** Whether the event is a room's fault that cuts a link or halts a server. */
export function startsSeparation(event: ProbeEvent): boolean {
  if (event.type !== 'deed' || event.by === undefined || event.parsed === undefined) return false;
  const { verb } = event.parsed;
  if ('servers' in event.parsed) return verb !== 'start' && verb !== 'thaw';
  return verb === 'partition' || verb === 'hold';
}

export interface FaultSpan {
  readonly fromMs: number;
  readonly untilMs: number;
}

/** The periods up to `toMs` in which some injected fault was active. */
export function findFaultSpans(
  entries: readonly { readonly atMs: number; readonly record: ProbeRecord }[],
  servers: readonly number[],
  toMs: number,
): readonly FaultSpan[] {
  const spans: FaultSpan[] = [];
  let active: readonly ActiveFault[] = [];
  let fromMs: number | null = null;
  for (const {
    atMs,
    record: { event },
  } of entries) {
    if (event.type !== 'deed' || atMs > toMs) continue;
    active = faultsAfter(active, event, servers);
    if (active.length > 0) fromMs ??= atMs;
    else if (fromMs !== null) {
      spans.push({ fromMs, untilMs: atMs });
      fromMs = null;
    }
  }
  return fromMs === null ? spans : [...spans, { fromMs, untilMs: toMs }];
}
