/** Validates the options of a simulation and fills in the defaults. */

import {
  checkOneOf,
  checkOptionNames,
  checkWholeNumber,
  wrongArgument,
} from '../../client/optionChecks.ts';
import { parseReplay, REVERSE_CHILDREN } from './replay.ts';
import type { FaultKind, Schedule, SimulateOptions } from './results.ts';
import { DEFAULT_FAULT_KINDS, FAULT_KINDS, MAX_SEED } from './schedules.ts';

/** The whole-number options. The default `runs` fits into the 5 s that Vitest and Jest give a test. */
const NUMBERS = {
  runs: { min: 1, max: 10_000_000, default: 100 },
  seed: { min: 0, max: MAX_SEED, default: 1 },
  // The session timeouts that a server with the default tickTime accepts.
  sessionTimeoutMs: { min: 4_000, max: 40_000, default: 10_000 },
  timeLimitMs: { min: 1, max: 86_400_000, default: 600_000 },
} as const;

const SERVER_COUNTS = [3, 5, 7];
const FAULT_NAMES = [...FAULT_KINDS, REVERSE_CHILDREN, 'default'];

const NAMES: readonly string[] = [
  'runs',
  'seed',
  'faults',
  'servers',
  'sessionTimeoutMs',
  'timeLimitMs',
  'replay',
  'sourceFile',
  'signal',
  'onProgress',
] satisfies (keyof SimulateOptions)[];

export interface Settings extends Record<keyof typeof NUMBERS, number> {
  readonly faults: readonly FaultKind[];
  readonly mayReverseChildren: boolean;
  readonly servers: number;
  readonly replay: Schedule | null;
  readonly sourceFile: string | null;
}

/** @throws TypeError with a message for the user if the program or an option is invalid */
export function resolveOptions(program: unknown, options: SimulateOptions): Settings {
  if (typeof program !== 'function') {
    throw wrongArgument(
      'the program',
      'a function, such as async ({ clients }) => { ... }',
      program,
    );
  }
  checkOptionNames('simulate', options, NAMES);
  const { faults = ['default'], servers = 3, replay, sourceFile, signal, onProgress } = options;
  if (!Array.isArray(faults) || !faults.every((kind) => FAULT_NAMES.includes(kind))) {
    throw wrongArgument('faults', `a list of some of ${FAULT_NAMES.join(', ')}`, faults);
  }
  checkOneOf('servers', SERVER_COUNTS, servers);
  for (const [name, value, type] of [
    ['replay', replay, 'string'],
    ['sourceFile', sourceFile, 'string'],
    ['onProgress', onProgress, 'function'],
  ] as const) {
    if (value !== undefined && typeof value !== type) {
      throw wrongArgument(name, `a ${type}`, value);
    }
  }
  if (signal !== undefined && typeof signal?.aborted !== 'boolean') {
    throw wrongArgument('signal', 'an AbortSignal', signal);
  }
  return {
    runs: wholeNumber(options, 'runs'),
    seed: wholeNumber(options, 'seed'),
    sessionTimeoutMs: wholeNumber(options, 'sessionTimeoutMs'),
    timeLimitMs: wholeNumber(options, 'timeLimitMs'),
    faults: FAULT_KINDS.filter(
      (kind) =>
        faults.includes(kind) || (faults.includes('default') && DEFAULT_FAULT_KINDS.includes(kind)),
    ),
    mayReverseChildren: faults.includes('default') || faults.includes(REVERSE_CHILDREN),
    servers,
    replay: replay === undefined ? null : parseReplay(replay),
    sourceFile: sourceFile ?? null,
  };
}

function wholeNumber(options: SimulateOptions, name: keyof typeof NUMBERS): number {
  const { min, max, default: fallback } = NUMBERS[name];
  const value = options[name] ?? fallback;
  checkWholeNumber(name, value, min, max);
  return value;
}
