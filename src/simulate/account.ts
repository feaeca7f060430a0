/** Picks the few moments of a failed run that explain it, and puts them into words. Pure. */

import { describeCall, describeStart, labelOf, nameOfError } from './callText.ts';
import type { AccountStep, ZnodeChange } from './results.ts';
import { findSource } from './sourceLines.ts';
import {
  type Call,
  isWrite,
  type SessionChange,
  type Trace,
  type TracedFault,
  type Verdict,
} from './trace.ts';
import { isStuck } from './verdicts.ts';

/** How many calls to show after a fault, of the affected client and of the others. */
const REACTION_COUNT = 3;
const MEANWHILE_COUNT = 2;
/** How many calls to show before a failure that needed no fault. */
const LEAD_UP_COUNT = 5;
const MAX_WAITING_COUNT = 4;
const MAX_LISTED_COUNT = 3;
/** A client whose last call is more recent than this is looping, not waiting. */
const ACTIVE_MS = 30_000;

export interface AccountInput {
  readonly trace: Trace;
  readonly verdict: Verdict;
  readonly znodes: readonly ZnodeChange[];
  readonly endMs: number;
  readonly sourceFile: string | null;
}

interface Step {
  readonly order: number;
  readonly timeMs: number;
  readonly client: string | null;
  readonly text: string;
  /** Errors with stack traces. The first that leads to the user's code gives the line. */
  readonly sites: readonly unknown[];
}

/** Whether others can see the call's effect. */
const isEffect = (call: Call): boolean =>
  call.kind === 'remote' ||
  (isWrite(call) && (call.end?.ok === true || call.lostReply?.error === null));

export function buildAccount(input: AccountInput): AccountStep[] {
  const { trace, verdict, endMs, sourceFile } = input;
  const calls = trace.calls.filter(({ kind }) => kind === 'request' || kind === 'remote');
  const triggers = new Set(trace.faults.map(({ call }) => call));
  const shown = new Set([
    ...trace.faults.flatMap((fault) => callsAround(fault, calls, trace)),
    ...leadUp(calls, verdict, trace),
  ]);
  const steps = [
    ...[...shown].filter((call) => !triggers.has(call)).map(callStep),
    ...trace.faults.flatMap((fault, index) =>
      faultSteps(
        fault,
        trace.faults.findIndex(({ call }) => call === fault.call) === index,
        verdict,
      ),
    ),
    ...trace.sessions.map(sessionStep),
  ]
    .filter(({ order }) => order <= verdict.order)
    .sort((one, other) => one.order - other.order);
  return [...steps, ...finalSteps(input)].map(({ text, timeMs, client, sites }, index) => ({
    number: index + 1,
    text,
    timeMs: Math.min(timeMs, endMs),
    client,
    source: sites.map((site) => findSource(site, sourceFile)).find((line) => line !== null) ?? null,
  }));
}

/** What the client did before and after a fault, and what the others did while it lasted. */
function callsAround(fault: TracedFault, calls: readonly Call[], trace: Trace): Call[] {
  const { scheduled, injected, order } = fault;
  const own = calls.filter(({ client }) => client === scheduled.client);
  const before = own.filter((call) => call.order < order && call !== fault.call);
  const after = own.filter((call) => (call.end?.order ?? Infinity) > order && call !== fault.call);
  const reaction = after.slice(0, REACTION_COUNT);
  const firstEffect = reaction.findIndex(isEffect);
  if (firstEffect >= 0) reaction.length = firstEffect + 1;
  if (injected.toMs === injected.fromMs || scheduled.kind === 'lag') return reaction;

  const expiry = trace.sessions.find(
    (change) => change.client === scheduled.client && change.order > order,
  );
  const meanwhile = calls.filter(
    (call) =>
      call.client !== scheduled.client &&
      isEffect(call) &&
      call.order > (expiry?.order ?? order) &&
      call.fromMs < injected.toMs,
  );
  const remote = meanwhile.filter(({ kind }) => kind === 'remote');
  return [
    ...before.filter((call) => isWrite(call) && isEffect(call)).slice(-1),
    ...before.slice(-1),
    ...(remote.length > 0 ? remote : meanwhile).slice(0, MEANWHILE_COUNT),
    ...reaction,
  ];
}

/** The last calls before the failure. */
function leadUp(calls: readonly Call[], verdict: Verdict, trace: Trace): Call[] {
  if (verdict.kind === 'io' || verdict.kind === 'nondeterministic') return [];
  if (verdict.kind === 'spin') return calls.slice(-1);
  if (trace.faults.length === 0) return calls.slice(-LEAD_UP_COUNT);
  if (isStuck(verdict)) return [];
  // The program's last call may be its set-up, which explains nothing.
  const firstFault = trace.faults[0]?.order ?? 0;
  return calls
    .filter(({ client, order }) => client === verdict.client && order > firstFault)
    .slice(-1);
}

function callStep(call: Call): Step {
  const { order, timeMs } = call.end ?? { order: call.order, timeMs: call.fromMs };
  return { order, timeMs, client: call.client, text: describeCall(call), sites: [call.site] };
}

/** `withCall` is false if another fault's steps already show the call that triggered this one. */
function faultSteps(
  { scheduled, injected, order, call }: TracedFault,
  withCall: boolean,
  verdict: Verdict,
): Step[] {
  const { kind, client, fromMs: timeMs, text } = injected;
  const steps: Step[] = [{ order, timeMs, client, text, sites: [] }];
  if (call === null) return steps;
  const { end } = call;
  const isLost = kind === 'lostReply' || kind === 'lostRequest';
  if (isLost && end?.ok === false) {
    const outcome = `The call fails with \`${nameOfError(end.error)}\`.`;
    steps[0] = { order, timeMs, client, text: `${text} ${outcome}`, sites: [] };
  }
  if (!withCall || (call.kind === 'sleep' && kind === 'pause')) return steps;
  const start = { ...callStep(call), order: call.order, timeMs: call.fromMs };
  if (kind === 'lostRequest') return [{ ...start, text: describeStart(call) }, ...steps];
  if (call.lostReply !== null || kind === 'expire' || kind === 'disconnect') {
    // A lag starts as the request is sent, but reads better before it.
    return [{ ...start, order: kind === 'lag' ? order + 0.5 : start.order }, ...steps];
  }
  if (kind !== 'pause') return [...steps, callStep(call)];
  const resumed = `${scheduled.client} resumes, and the call \`${labelOf(call)}\` arrives late.`;
  const late = call.kind === 'remote' ? { text: resumed, timeMs: injected.toMs } : {};
  const last = { ...callStep(call), ...late, order: end?.order ?? verdict.order };
  const hasResumed = verdict.timeMs >= injected.toMs;
  return [{ ...start, text: describeStart(call) }, ...steps, ...(hasResumed ? [last] : [])];
}

function sessionStep(change: SessionChange): Step {
  const { order, timeMs, client } = change;
  const step = { order, timeMs, client, sites: [] };
  if (change.type === 'restarted') {
    return {
      ...step,
      text: `${client} gets \`SessionExpired\` and starts again with a new session.`,
    };
  }
  const { ephemerals } = change;
  if (ephemerals.length === 0) return { ...step, text: `${client}'s session expires.` };
  const paths = ephemerals.slice(0, MAX_LISTED_COUNT).map((path) => `\`${path}\``);
  if (ephemerals.length > MAX_LISTED_COUNT) paths.push('…');
  return { ...step, text: `${client}'s session expires, which deletes ${paths.join(', ')}.` };
}

/** The failure itself. For a program that is stuck, that is what each client waits for. */
function finalSteps(input: AccountInput): Step[] {
  const { trace, verdict } = input;
  const { order, timeMs, client, error, message } = verdict;
  if (isStuck(verdict) && trace.running.size > 0) {
    // Clients that a fault has hit come first: the others are usually waiting for them.
    const isHit = (name: string): number =>
      Number(trace.faults.some(({ scheduled }) => scheduled.client === name));
    return [...trace.running]
      .sort((one, other) => isHit(other) - isHit(one))
      .slice(0, MAX_WAITING_COUNT)
      .map((name) => ({ order, timeMs, client: name, ...describeWaiting(name, input) }));
  }
  // The stack of a ZooKeeper error shows where the reply arrived, not who asked.
  const call = trace.calls.findLast(({ end }) => end?.ok === false && end.error === error);
  const text = /[.!?]$/.test(message) ? message : `${message}.`;
  return [{ order, timeMs, client, text, sites: [call?.site, error] }];
}

function describeWaiting(client: string, input: AccountInput): Pick<Step, 'text' | 'sites'> {
  const { trace, znodes, verdict } = input;
  const last = trace.calls.findLast((call) => call.client === client);
  if (last?.end === null || (last !== undefined && verdict.timeMs - last.fromMs < ACTIVE_MS)) {
    return {
      text: `${client} is still running, and last called \`${labelOf(last)}\`.`,
      sites: [last.site],
    };
  }
  const watch = trace.watches.findLast(({ call, toMs }) => call.client === client && toMs === null);
  if (watch === undefined) {
    const text =
      last === undefined
        ? `${client} waits for a promise that never settles.`
        : `After \`${labelOf(last)}\`, ${client} waits for a promise that never settles.`;
    return { text, sites: [last?.site] };
  }
  const path = `\`${watch.call.subject}\``;
  const sites = [watch.call.site];
  if (trace.statuses.findLast((status) => status.client === client)?.state === 'expired') {
    return { text: `${client} waits for a watch on ${path}, which ended with the session.`, sites };
  }
  const change = znodes.findLast((each) => each.path === watch.call.subject);
  const owner = change?.node?.owner ?? null;
  if (change?.node === null) {
    return { text: `${client} waits for a watch on ${path}, which is already deleted.`, sites };
  }
  if (owner === null)
    return { text: `${client} waits for a watch on ${path} that never fires.`, sites };
  if (owner !== client)
    return { text: `${client} waits for ${path}, which belongs to ${owner}.`, sites };
  return { text: `${client} waits for ${path}, which is ${client}'s own znode.`, sites };
}
