/** Picks the few calls of a failed run that explain it. Pure. */

import { isLaggingRead } from './staleReads.ts';
import {
  type Call,
  isWrite,
  type Notification,
  type Trace,
  type TracedFault,
  type Verdict,
} from './trace.ts';
import { isStuck } from './verdicts.ts';

/**
 * How many calls to show after a fault. `REACTION_COUNT` applies to the affected client's calls,
 * and `MEANWHILE_COUNT` to the other clients' calls.
 */
const REACTION_COUNT = 3;
const MEANWHILE_COUNT = 2;
/** How many calls to show before a failure that needed no fault. */
const LEAD_UP_COUNT = 5;
/** The watch events of one change arrive within this time of each other. */
export const SAME_CHANGE_MS = 50;

/**
 * Whether other clients can see the call's effect. That is true of a remote call, and of a write that was applied.
 */
export const isEffect = (call: Call): boolean =>
  call.kind === 'remote' ||
  (isWrite(call) && (call.end?.ok === true || call.lostReply?.ok === true));

export function pickCalls(trace: Trace, verdict: Verdict): Set<Call> {
  const calls = trace.calls.filter(({ kind }) => kind === 'request' || kind === 'remote');
  return new Set([
    ...trace.faults.flatMap((fault) => callsAround(fault, calls, trace)),
    ...leadUp(calls, verdict, trace),
  ]);
}

/** The watch events of the last change, if the run failed without a fault. */
export function lastNotifications({ notifications, faults }: Trace): readonly Notification[] {
  const last = notifications.at(-1);
  if (last === undefined || faults.length > 0) return [];
  return notifications.filter(
    ({ path, name, timeMs }) =>
      path === last.path && name === last.name && last.timeMs - timeMs < SAME_CHANGE_MS,
  );
}

/** What the client did before and after a fault, and what the others did while it lasted. */
function callsAround(fault: TracedFault, calls: readonly Call[], trace: Trace): Call[] {
  const { scheduled, injected, order } = fault;
  const own = calls.filter((call) => call.client === scheduled.client && call !== fault.call);
  const before = own.filter((call) => call.order < order);
  const reaction = own
    .filter((call) => (call.end?.order ?? Infinity) > order)
    .slice(0, REACTION_COUNT);
  const firstEffect = reaction.findIndex(isEffect);
  if (firstEffect >= 0) reaction.length = firstEffect + 1;
  if (scheduled.kind === 'lag') {
    return [
      ...reaction,
      ...calls.filter((call) => isLaggingRead(call, fault)).slice(-MEANWHILE_COUNT),
    ];
  }

  // The client counts as absent until the fault has ended and its next call has completed, even if it reconnects at
  // once.
  const backMs = Math.max(injected.toMs, reaction[0]?.end?.timeMs ?? 0);
  const expiry = trace.sessions.find(
    (change) =>
      change.type === 'expired' && change.client === scheduled.client && change.order > order,
  );
  const meanwhile = calls.filter(
    (call) =>
      call.client !== scheduled.client &&
      isEffect(call) &&
      call.order > (expiry?.order ?? order) &&
      call.fromMs < backMs,
  );
  const remote = meanwhile.filter(({ kind }) => kind === 'remote');
  const others = (remote.length > 0 ? remote : meanwhile).slice(0, MEANWHILE_COUNT);
  if (scheduled.durationMs === 0) return [...others, ...reaction];
  const lastWrite = before.filter((call) => isWrite(call) && isEffect(call)).slice(-1);
  return [...lastWrite, ...before.slice(-1), ...others, ...reaction];
}

/** The last calls before the failure. */
function leadUp(calls: readonly Call[], verdict: Verdict, trace: Trace): Call[] {
  if (verdict.kind === 'io' || verdict.kind === 'nondeterministic') return [];
  if (verdict.kind === 'spin') return calls.slice(-1);
  const [firstFault] = trace.faults;
  if (firstFault !== undefined) {
    if (isStuck(verdict)) return [];
    // Only a call after the first fault counts. An earlier call may be part of the program's set-up, which explains
    // nothing.
    return calls
      .filter(({ client, order }) => client === verdict.client && order > firstFault.order)
      .slice(-1);
  }
  const [notified] = lastNotifications(trace);
  if (notified === undefined) return calls.slice(-LEAD_UP_COUNT);
  const cause = calls.filter(
    (call) =>
      isWrite(call) &&
      call.order < notified.order &&
      notified.timeMs - call.fromMs < SAME_CHANGE_MS,
  );
  const later = calls.filter(({ order }) => order > notified.order);
  return [...cause.slice(-1), ...later.slice(-REACTION_COUNT)];
}
