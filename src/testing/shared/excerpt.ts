/** Chooses the steps that a failed test prints. Pure. */

import { countLeading } from '../../core/base/binarySearch.ts';
import type { SessionId } from '../../core/wire/ids.ts';
import { tryParseSessionId } from '../../faults/sessionNames.ts';
import { changesZnodes, type ClientStep, isExpiry, isWrite } from './clientStep.ts';
import type { Fact } from './facts/fact.ts';
import type { HistoryEntry } from './testHistory.ts';

/** A test, or a client that had a fault, is printed whole if it has at most this many steps. */
export const WHOLE_COUNT = 60;
const CLEANUP_COUNT = 10;
const STEPS_PER_CLIENT_COUNT = 3;
const UNANSWERED_COUNT = 3;
const STALE_COUNT = 3;
const LOSS_COUNT = 10;
/** Of a client with more steps: how many of its faults count, and the steps that are kept around each. */
const FAULT_COUNT = 2;
const BEFORE_FAULT_COUNT = 5;
const AFTER_FAULT_COUNT = 25;

/** When a fault or a loss hit a session. */
export interface ClientFault {
  readonly session: SessionId;
  readonly timeMs: number;
}

export interface ExcerptInput {
  /** Without those that were not recorded. */
  readonly steps: readonly ClientStep[];
  readonly failedMs: number;
  readonly facts: readonly Fact[];
  readonly faults: readonly ClientFault[];
  /** The clients whose last steps are kept. */
  readonly clients: readonly string[];
  readonly clientOf: (step: Pick<ClientStep, 'session'>) => string;
}

/** In order of time. */
export function listClientFaults(
  steps: readonly ClientStep[],
  history: readonly HistoryEntry[],
): readonly ClientFault[] {
  const commands = history.flatMap(({ command, timeMs }) => {
    if (command === undefined || !('client' in command) || command.verb === 'releaseClient')
      return [];
    const session = tryParseSessionId(command.client);
    return session === null ? [] : { session, timeMs };
  });
  const hits = steps.filter(
    (step) => isExpiry(step) || (isWrite(step) && step.state === 'unanswered'),
  );
  return [...commands, ...hits].sort((one, other) => one.timeMs - other.timeMs);
}

export function chooseExcerpt(input: ExcerptInput): ReadonlySet<ClientStep> {
  const { steps, failedMs } = input;
  const failedAt = countLeading(steps, ({ timeMs }) => timeMs <= failedMs);
  const before = steps.slice(0, failedAt);
  if (steps.length <= WHOLE_COUNT) return new Set(steps);
  const chosen = new Set([
    ...(before.length <= WHOLE_COUNT ? before : listNotableSteps({ ...input, steps: before })),
    ...steps.slice(failedAt, failedAt + CLEANUP_COUNT),
  ]);
  const isKept = (step: ClientStep | undefined): boolean =>
    step === undefined || chosen.has(step) || isExpiry(step);
  // A single step takes no more room than its gap would.
  const isAlone = (at: number): boolean => isKept(steps[at - 1]) && isKept(steps[at + 1]);
  return new Set(steps.filter((step, at) => chosen.has(step) || (!isExpiry(step) && isAlone(at))));
}

function listNotableSteps(input: ExcerptInput): readonly (ClientStep | undefined)[] {
  const { steps, facts, faults, clients, clientOf } = input;
  const byClient = Map.groupBy(steps, clientOf);
  const faultsByClient = Map.groupBy(faults, clientOf);
  const faulted = clients.flatMap((client) =>
    findStepsAroundFaults(byClient.get(client) ?? [], faultsByClient.get(client) ?? []),
  );
  const causes = new Set(faulted.flatMap((step) => (step.kind === 'notified' ? step.zxid : [])));
  const writes = steps.filter(isWrite);
  const stale = steps.filter(({ lacks }) => lacks !== undefined).slice(-STALE_COUNT);
  return [
    ...clients.flatMap((client) => findLastSteps(byClient.get(client) ?? [])),
    ...faulted,
    ...steps.filter((step) => 'zxid' in step && causes.has(step.zxid) && changesZnodes(step)),
    ...writes.filter(({ state }) => state === 'unanswered').slice(-UNANSWERED_COUNT),
    ...writes.filter(({ lost }) => lost !== null).slice(-LOSS_COUNT),
    ...stale.flatMap((step) => [step, step.lacks]),
    ...facts.flatMap(({ step, shownBy }) => [step, ...shownBy]),
  ];
}

function findStepsAroundFaults(
  own: readonly ClientStep[],
  faults: readonly ClientFault[],
): readonly ClientStep[] {
  if (faults.length > 0 && own.length <= WHOLE_COUNT) return own;
  return faults.slice(-FAULT_COUNT).flatMap((fault) => {
    const at = countLeading(own, ({ timeMs }) => timeMs < fault.timeMs);
    return own.slice(Math.max(0, at - BEFORE_FAULT_COUNT), at + AFTER_FAULT_COUNT);
  });
}

/** Idle reads do not displace a client's last writes and notes, nor the steps that bound the time in which it was cut off. */
function findLastSteps(all: readonly ClientStep[]): readonly ClientStep[] {
  const own = all.filter((step) => !isExpiry(step));
  const lostAt = own.findLastIndex(({ kind }) => kind === 'disconnected');
  const outage = lostAt < 0 ? [] : own.slice(lostAt);
  return [
    ...own.slice(-STEPS_PER_CLIENT_COUNT),
    ...own.filter(changesZnodes).slice(-STEPS_PER_CLIENT_COUNT),
    ...own.filter(({ kind }) => kind === 'noted').slice(-STEPS_PER_CLIENT_COUNT),
    ...outage.filter(({ kind }) => kind === 'disconnected' || kind === 'resumed').slice(0, 2),
    ...own.filter(({ kind }) => kind === 'toldExpired').slice(-1),
  ];
}
