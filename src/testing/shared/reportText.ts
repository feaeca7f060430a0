/** Lays a report's steps out among its faults and elections, with a gap wherever steps are left out or were not recorded. Pure. */

import { escapeControls } from '../../core/base/userText.ts';
import { type SessionId, sessionIdToString } from '../../core/wire/ids.ts';
import type { ClientNames } from '../../events/recording/index.ts';
import { changesZnodes, type ClientStep, findActor, isExpiry } from './clientStep.ts';
import { WHOLE_COUNT } from './excerpt.ts';
import type { Evidence, Fact } from './facts/fact.ts';
import { describeStep } from './stepText.ts';
import { formatTime, type HistoryEntry } from './testHistory.ts';

const EXCERPT_FAULT_COUNT = 20;
const INDENT = ' '.repeat(formatTime(0).length);

export interface ReportParts {
  readonly evidence: Evidence;
  readonly facts: ReadonlyMap<ClientStep, readonly Fact[]>;
  readonly history: readonly HistoryEntry[];
  readonly names: ClientNames;
  readonly startMs: number;
  readonly failedMs: number | undefined;
  /** The log has dropped earlier steps, except for losses. */
  readonly completeFromMs: number;
}

type Entry = { readonly timeMs: number } & (
  | { readonly kind: 'fault' | 'failure' | 'gap'; readonly text: string }
  | { readonly kind: 'step'; readonly step: ClientStep }
);

export const labelStep = (step: ClientStep, { labelOf }: Evidence): string =>
  findActor(step) ?? labelOf(step.session);

const count = (number: number, noun: string): string =>
  `${number} ${noun}${number === 1 ? '' : 's'}`;

const isRecorded = ({ kind }: ClientStep): boolean => kind !== 'unrecorded';

function describeUnrecorded(steps: readonly ClientStep[]): readonly string[] {
  const txnCount = steps.reduce((sum, step) => sum + ('txnCount' in step ? step.txnCount : 0), 0);
  return txnCount === 0 ? [] : [count(txnCount, 'unrecorded transaction')];
}

function toGap(steps: readonly ClientStep[]): readonly Entry[] {
  const stepCount = steps.filter(isRecorded).length;
  const writeCount = steps.filter(changesZnodes).length;
  const writes = writeCount === 0 ? '' : `, with ${count(writeCount, 'write')}`;
  const hidden = stepCount === 0 ? [] : [count(stepCount, 'step') + writes];
  const text = `… ${[...hidden, ...describeUnrecorded(steps)].join(', and ')}`;
  return steps.slice(0, 1).map(({ timeMs }) => ({ kind: 'gap', timeMs, text }));
}

/** In a tie, a fault comes first and the test's failure last. An expiry is a transaction, so it stands where its step does. */
export function listEntries(
  { evidence: { steps }, history, startMs, failedMs, completeFromMs }: ReportParts,
  isShown: (step: ClientStep) => boolean,
): readonly Entry[] {
  const expired = new Set<SessionId | undefined>(
    steps.filter(isExpiry).map(({ session }) => session),
  );
  const dropped = '… earlier steps, which were not kept';
  const all: Entry[] = [
    ...history
      .filter(({ session }) => !expired.has(session))
      .map(({ timeMs, text }) => ({ kind: 'fault', timeMs, text }) as const),
    ...(completeFromMs > startMs
      ? [{ kind: 'gap', timeMs: completeFromMs, text: dropped } as const]
      : []),
    ...steps.map((step) => ({ kind: 'step', timeMs: step.timeMs, step }) as const),
    ...(failedMs === undefined
      ? []
      : [{ kind: 'failure', timeMs: failedMs, text: 'The test failed' } as const]),
  ].sort((one, other) => one.timeMs - other.timeMs);
  const hidden: ClientStep[] = [];
  const shown = all.flatMap((entry) => {
    if (entry.kind !== 'step' || (isRecorded(entry.step) && isShown(entry.step)))
      return [...toGap(hidden.splice(0)), entry];
    hidden.push(entry.step);
    return [];
  });
  return [...shown, ...toGap(hidden)];
}

/** Writes the steps of an excerpt, or all steps. */
export function writeReport(parts: ReportParts, excerpt?: ReadonlySet<ClientStep>): string {
  const { evidence, facts, history, names, startMs, completeFromMs } = parts;
  const { steps, labelOf, timeText } = evidence;
  const own = steps.filter((step) => isRecorded(step) && !isExpiry(step));
  const isShort = history.length <= WHOLE_COUNT && own.every((step) => excerpt?.has(step));
  const isWhole = excerpt === undefined || isShort;
  const faults = history.filter(
    ({ isLimit = false }, at) => isWhole || isLimit || at >= history.length - EXCERPT_FAULT_COUNT,
  );
  const expiries = new Map(history.map(({ session, text }) => [session, text]));
  const recent = new Set(faults.map(({ session }) => session));
  const isShown = (step: ClientStep): boolean =>
    excerpt === undefined || excerpt.has(step) || (isExpiry(step) && recent.has(step.session));
  const entries = listEntries({ ...parts, history: faults }, isShown);
  if (entries.every(({ kind }) => kind === 'failure'))
    return 'What happened: no faults, elections or steps of clients';

  const shown = own.filter(isShown);
  const width = shown.reduce((most, step) => Math.max(most, labelStep(step, evidence).length), 0);
  const line = (timeMs: number, who: string, text: string): string =>
    `${formatTime(timeMs - startMs)}${width === 0 ? '' : `${who.padEnd(width)}  `}${text}`;
  const stepLine = (step: ClientStep): string => {
    const expiry = isExpiry(step) ? expiries.get(step.session) : undefined;
    if (expiry !== undefined) return line(step.timeMs, '--', expiry);
    const text = describeStep(step, timeText, excerpt === undefined ? Infinity : undefined);
    return line(step.timeMs, labelStep(step, evidence), text);
  };
  const lines = entries.flatMap((entry) => {
    if (entry.kind !== 'step')
      return entry.kind === 'gap' ? INDENT + entry.text : line(entry.timeMs, '--', entry.text);
    const below = facts.get(entry.step) ?? [];
    return [stepLine(entry.step), ...below.map(({ text }) => `${INDENT}^ ${text}`)];
  });

  const unrecorded = describeUnrecorded(steps).map((text) => `at least ${text}`);
  const isLast = completeFromMs > startMs;
  const all = `the clients' ${isLast ? 'last ' : ''}${own.length} ${unrecorded.length > 0 ? 'recorded ' : ''}steps`;
  const remarks = [
    ...(faults.length < history.length ? [`the last ${faults.length} faults and elections`] : []),
    ...(shown.length < own.length ? [`${shown.length} of ${all}`] : []),
    ...(shown.length === own.length && isLast ? [all] : []),
    ...unrecorded,
  ];
  // A fault's line has only the id of a session without a name.
  const legend = [...new Set(shown.map(({ session }) => session))].flatMap((session) => {
    const [id, label] = [sessionIdToString(session), labelOf(session)];
    const isNeeded =
      label !== id && !names.has(session) && faults.some(({ text }) => text.includes(id));
    return isNeeded ? [`Session ${id} is ${label}.`] : [];
  });
  const heading = `What happened${remarks.length === 0 ? '' : ` (${remarks.join('; ')})`}:`;
  return [heading, ...lines, ...legend].map(escapeControls).join('\n');
}
