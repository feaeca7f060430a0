/** Reads and checks the arguments of `tabkeeper explore`. */

import { parseArgs } from 'node:util';
import type { ServerSettings } from '../../../../testing/ensembleOptions.ts';
import { readEnsembleSettings } from '../../../../cli/ensembleSettings.ts';
import { type AimedFault, type ExploreFaultKind, FAULT_KINDS, parseReplay } from './targets.ts';

export const SERVER_COUNT = 3;
const MAX_PORT = 65_536 - SERVER_COUNT;
const MAX_JOB_COUNT = 32;
const MAX_RUN_COUNT = 1_000_000;
const MAX_TIMEOUT_SECONDS = 86_400;

const FLAGS = {
  faults: { type: 'string', default: 'lostReply,lostRequest' },
  jobs: { type: 'string', default: '1' },
  runs: { type: 'string', default: '1000' },
  timeout: { type: 'string' },
  port: { type: 'string', default: '0' },
  set: { type: 'string', multiple: true },
  replay: { type: 'string' },
  json: { type: 'boolean' },
} as const;

export interface ExploreOptions {
  /** The program and its arguments. */
  readonly command: readonly string[];
  readonly faults: readonly ExploreFaultKind[];
  readonly jobs: number;
  readonly runs: number;
  /** The time limit of a run, or null to derive it from the duration of the first run. */
  readonly timeoutMs: number | null;
  /** The port for server 1; 0 for any free ports. */
  readonly port: number;
  readonly replay: AimedFault | null;
  readonly settings: ServerSettings;
  readonly warnings: readonly string[];
}

/** The arguments before `--`. The rest belong to the user's command. */
export const ownArguments = (args: readonly string[]): readonly string[] =>
  args.includes('--') ? args.slice(0, args.indexOf('--')) : args;

/** @throws Error with a message for the user */
export function readOptions(
  args: readonly string[],
  environment: NodeJS.ProcessEnv,
): ExploreOptions {
  const own = ownArguments(args);
  const command = args.slice(own.length + 1);
  if (!command[0]) {
    throw new Error('"explore" needs a command after --: tabkeeper explore -- pytest test_lock.py');
  }
  const { values } = parseArgs({ args: [...own], options: FLAGS });
  const jobs = readInteger('--jobs', values.jobs, 1, MAX_JOB_COUNT);
  const port = readInteger('--port', values.port, 0, MAX_PORT);
  if (port !== 0 && jobs > 1)
    throw new Error('--port needs --jobs 1, because runs cannot share a port.');
  return {
    command,
    jobs,
    port,
    faults: readFaults(values.faults),
    runs: readInteger('--runs', values.runs, 1, MAX_RUN_COUNT),
    timeoutMs: values.timeout === undefined ? null : readTimeoutMs(values.timeout),
    replay: values.replay === undefined ? null : parseReplay(values.replay),
    ...readEnsembleSettings((values.set ?? []).map(splitSetting), environment),
  };
}

function readInteger(flag: string, text: string, min: number, max: number): number {
  const value = Number(text);
  if (/^\d+$/.test(text) && value >= min && value <= max) return value;
  throw new Error(`${flag} is "${text}", but it takes a whole number from ${min} to ${max}.`);
}

function readTimeoutMs(text: string): number {
  const seconds = Number(/^(\d+(?:\.\d+)?)s?$/.exec(text)?.[1]);
  if (seconds > 0 && seconds <= MAX_TIMEOUT_SECONDS) return seconds * 1_000;
  throw new Error(
    `--timeout is "${text}", but it takes a number of seconds above 0, up to ${MAX_TIMEOUT_SECONDS}.`,
  );
}

function readFaults(text: string): readonly ExploreFaultKind[] {
  // PowerShell passes a,b on as "a b".
  const chosen = text
    .trim()
    .split(/[,\s]+/)
    .flatMap((word) => {
      const kinds = FAULT_KINDS.filter((kind) =>
        ['all', kind.toLowerCase()].includes(word.toLowerCase()),
      );
      if (kinds.length > 0) return kinds;
      throw new Error(`--faults has no "${word}". Give all, or some of ${FAULT_KINDS.join(',')}.`);
    });
  return FAULT_KINDS.filter((kind) => chosen.includes(kind));
}

function splitSetting(text: string): readonly [string, string] {
  const at = text.indexOf('=');
  if (at < 1) throw new Error(`--set is "${text}", but it takes key=value, such as snapCount=100.`);
  return [text.slice(0, at).trim(), text.slice(at + 1).trim()];
}
