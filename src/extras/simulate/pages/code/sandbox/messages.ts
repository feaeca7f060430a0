/** The messages between the page and the sandbox. The sandbox runs untrusted code, so the page validates all it sends. */

import {
  anyText,
  type Field,
  listOf,
  nonNegative,
  nullable,
  number,
  oneOf,
  readOrNull,
  shape,
  text,
  variants,
  where,
} from '../../../../../core/wire/fieldCodec.ts';
import { tryParseJson } from '../../../../../core/base/json.ts';
import type * as Results from '../../../results.ts';
import * as limits from './limits.ts';

export interface Job {
  /** `run` plays one run without faults. */
  readonly mode: 'run' | 'search';
  readonly code: string;
  /** An expression that turns the code's default export into a program. */
  readonly checker: string;
  readonly options: Results.SimulateOptions;
}

/** Why the code could not be run to its end, such as a syntax error or an exceeded limit. */
export interface Problem {
  readonly title: string;
  readonly detail: string;
  readonly line: number | null;
}

/** An entry of the simulator's results, with a line number in place of its `source` field. */
type WithLine<Entry> = Omit<Entry, 'source'> & { readonly line: number | null };

export type Step = Omit<WithLine<Results.AccountStep>, 'number'>;
export type Wait = WithLine<Results.Wait>;
export type Fault = Pick<Results.InjectedFault, 'client' | 'fromMs' | 'toMs' | 'label'>;

export interface Recording extends Omit<Results.Recording, 'waits' | 'faults' | 'clients'> {
  readonly clients: readonly (Omit<Results.ClientStatus, 'state'> & { readonly state: string })[];
  readonly waits: readonly Wait[];
  readonly faults: readonly Fault[];
}

export interface Failure extends Pick<Results.Failure, 'message' | 'run'> {
  readonly faultCount: number;
  readonly account: readonly Step[];
}

export interface Result {
  readonly type: 'result';
  readonly runCount: number;
  /** The number of faults in all runs. */
  readonly faultCount: number;
  readonly failure: Failure | null;
  /** The failed run, or else one without faults. */
  readonly recording: Recording;
}

export interface Progress {
  readonly type: 'progress';
  readonly run: number;
  readonly phase: Results.Progress['phase'];
}

export type SandboxMessage =
  | { readonly type: 'alive' }
  | Progress
  | Result
  | ({ readonly type: 'problem' } & Problem);

const MAX_TIME_MS = 24 * 60 * 60 * 1_000;
const MAX_PATH_DEPTH = 100;

const time = where(number, 'a time', (timeMs) => timeMs >= 0 && timeMs <= MAX_TIME_MS);
const line = nullable(nonNegative);
const client = nullable(text);
const path = where(
  text,
  'a path',
  (value) => /^(\/[^/]+)*\/?$/.test(value) && value.split('/').length <= MAX_PATH_DEPTH,
);
const entries = <Entry>(field: Field<Entry>): Field<readonly Entry[]> =>
  listOf(field, limits.MAX_ENTRY_COUNT);

const RECORDING = shape<Recording>({
  film: anyText,
  startMs: time,
  endMs: time,
  clients: where(
    entries(shape({ timeMs: time, client: text, state: text, server: nullable(nonNegative) })),
    'fewer clients',
    (all) => new Set(all.map((each) => each.client)).size <= limits.MAX_CLIENT_COUNT,
  ),
  waits: entries(
    shape<Wait>({
      client: text,
      kind: oneOf('request', 'remote', 'sleep', 'watch'),
      label: text,
      fromMs: time,
      toMs: nullable(time),
      error: nullable(text),
      line,
    }),
  ),
  faults: listOf(shape<Fault>({ client, fromMs: time, toMs: time, label: text })),
  znodes: entries(
    shape({ timeMs: time, path, node: nullable(shape({ data: text, owner: client })) }),
  ),
  output: listOf(shape({ timeMs: time, client, text }), limits.MAX_OUTPUT_COUNT),
});

const FAILURE = shape<Failure>({
  message: text,
  run: nonNegative,
  faultCount: nonNegative,
  account: listOf(shape<Step>({ text, timeMs: time, client, line }), limits.MAX_STEP_COUNT),
});

const MESSAGE = variants<'type', SandboxMessage>('type', {
  alive: {},
  progress: {
    run: nonNegative,
    phase: oneOf('noFaults', 'singleFaults', 'schedules', 'shrinking'),
  },
  problem: { title: text, detail: text, line },
  result: {
    runCount: nonNegative,
    faultCount: nonNegative,
    failure: nullable(FAILURE),
    recording: RECORDING,
  },
});

/**
 * Serializes a message, and shortens its long texts.
 *
 * @throws InvalidJsonError if a list is too long
 */
export const formatMessage = (message: SandboxMessage): string =>
  JSON.stringify(MESSAGE.write(message));

/** Returns null if the message is invalid or too large. */
export const parseMessage = (data: unknown): SandboxMessage | null =>
  typeof data === 'string' && data.length <= limits.MAX_MESSAGE_LENGTH
    ? readOrNull(MESSAGE, tryParseJson(data))
    : null;
