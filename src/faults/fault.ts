/**
 * Parses and formats faults such as `crash 3`, `slow 1 2 50` and `partition 1 2 | 3`. All platforms share this syntax.
 */

import type {
  ClientDelayFault,
  DiskCondition,
  EnsembleCommand,
  Fault,
  ProcessVerb,
  DirectedLink,
} from '../core/ports/command.ts';
import { joinWords, splitWords } from './words.ts';

/** The words that a fault starts with. */
export type FaultVerb = Exclude<Fault['verb'], ClientDelayFault['verb']>;

/** Thrown when a command is invalid or refused. The message is shown to the user. */
export class FaultError extends Error {
  override readonly name = 'FaultError';
}

/** The servers that a command may name. Null accepts any number. */
export type KnownServers = readonly number[] | null;

/** The syntax of one command verb. */
export interface Syntax<Parsed> {
  /** An example for error messages. */
  readonly usage: string;
  /** Parses the words after the verb. Returns null if they do not match the syntax. */
  readonly parse: (words: readonly string[], servers: KnownServers) => Parsed | null;
}

const DISK_STATES: readonly DiskCondition[] = ['slow', 'full', 'normal'];
const MAX_LATENCY_MS = 60_000;
/** The largest allowed clock jump: one year. */
const MAX_JUMP_MS = 31_536_000_000;

const SYNTAX: Readonly<Record<FaultVerb, Syntax<Fault>>> = {
  start: forServers('start', 'start 1 2 3'),
  stop: forServers('stop'),
  crash: forServers('crash'),
  powerOff: forServers('powerOff'),
  freeze: forServers('freeze'),
  thaw: forServers('thaw'),
  wipe: forServers('wipe'),
  disk: {
    usage: 'disk 3 slow (or full, normal)',
    parse: ([word = '', wanted, ...more], servers) => {
      const server = parseServer(word, servers);
      const state = DISK_STATES.find((each) => each === wanted);
      if (server === null || state === undefined || more.length > 0) return null;
      return { verb: 'disk', server, state };
    },
  },
  clock: {
    usage: 'clock 3 +5000 (or -5000, milliseconds)',
    parse: ([word = '', jump = '', ...more], servers) => {
      const server = parseServer(word, servers);
      const jumpMs = Number(jump);
      const isJump = /^[+-]\d+$/.test(jump) && Math.abs(jumpMs) <= MAX_JUMP_MS;
      if (server === null || !isJump || more.length > 0) return null;
      return { verb: 'clock', server, jumpMs };
    },
  },
  hold: forWay(
    'hold',
    'hold 1 2, or hold 1 > 2 for one direction, or hold 0x... for a session (not in the lab)',
  ),
  release: forWay('release', 'release 1 2, or release 0x... for a session (not in the lab)'),
  break: {
    usage: 'break 1 2',
    parse: (words, servers) => {
      const way = parseWay(words, servers);
      return way === null ? null : { verb: 'break', between: [way.from, way.to] };
    },
  },
  slow: {
    usage:
      'slow 1 2 50 (milliseconds, at most 60000), or slow 0x... 50 for a session (not in the lab)',
    parse: (words, servers) => {
      const latencyMs = Number(words.at(-1));
      if (!(latencyMs >= 0 && latencyMs <= MAX_LATENCY_MS)) return null;
      const client = parseSessionWord(words.slice(0, -1));
      if (client !== null) return { verb: 'slowClient', client, latencyMs };
      const way = parseWay(words.slice(0, -1), servers);
      return way === null ? null : { verb: 'slow', way, latencyMs };
    },
  },
  partition: {
    usage: 'partition 1 2 | 3',
    parse: (words, servers) => {
      const groups = words
        .join(' ')
        .split('|')
        .map((group) => parseServers(group.trim().split(' '), servers));
      const all = groups.flatMap((group) => group ?? []);
      const repeated = all.find((server, index) => all.indexOf(server) < index);
      if (repeated !== undefined) {
        throw new FaultError(
          `server ${repeated} is named twice, but the groups of a partition must not overlap.`,
        );
      }
      if (groups.length < 2) return null;
      return groups.every((group) => group !== null) ? { verb: 'partition', groups } : null;
    },
  },
  heal: {
    usage: 'heal',
    parse: (words) => (words.length === 0 ? { verb: 'heal' } : null),
  },
  expire: forClient('expire'),
  cut: forClient('cut'),
};

export const FAULT_VERBS = Object.keys(SYNTAX) as readonly FaultVerb[];

/** An example of each fault. */
export const FAULT_EXAMPLES: readonly string[] = FAULT_VERBS.map((verb) => SYNTAX[verb].usage);

export const isFaultVerb = (word: string): word is FaultVerb => Object.hasOwn(SYNTAX, word);

export const isClientDelay = (command: EnsembleCommand): command is ClientDelayFault =>
  command.verb === 'holdClient' ||
  command.verb === 'slowClient' ||
  command.verb === 'releaseClient';

/**
 * Parses a line such as `crash 3`.
 * @throws FaultError if the line is invalid. The message shows the valid syntax.
 */
export function readFault(line: string, servers: KnownServers): Fault {
  const [verb = '', ...words] = splitWords(line) ?? [];
  if (!isFaultVerb(verb)) {
    throw new FaultError(`there is no fault "${verb}". The faults are: ${FAULT_VERBS.join(', ')}.`);
  }
  return SYNTAX[verb].parse(words, servers) ?? failWithUsage(line, SYNTAX[verb]);
}

export function failWithUsage(line: string, { usage }: Syntax<unknown>): never {
  throw new FaultError(`"${line}" is not understood. Write it as: ${usage}`);
}

/** The inverse of {@link readFault}. */
export function formatFault(fault: Fault): string {
  if ('servers' in fault) return `${fault.verb} ${fault.servers.join(' ')}`;
  switch (fault.verb) {
    case 'expire':
    case 'cut':
      return joinWords([fault.verb, fault.client]);
    case 'holdClient':
      return `hold ${fault.client}`;
    case 'slowClient':
      return `slow ${fault.client} ${fault.latencyMs}`;
    case 'releaseClient':
      return `release ${fault.client}`;
    case 'disk':
      return `disk ${fault.server} ${fault.state}`;
    case 'clock':
      return `clock ${fault.server} ${fault.jumpMs < 0 ? '' : '+'}${Math.round(fault.jumpMs)}`;
    case 'hold':
    case 'release':
      return `${fault.verb} ${formatWay(fault.way)}`;
    case 'slow':
      return `slow ${formatWay(fault.way)} ${fault.latencyMs}`;
    case 'break':
      return `break ${fault.between.join(' ')}`;
    case 'partition':
      return `partition ${fault.groups.map((group) => group.join(' ')).join(' | ')}`;
    case 'heal':
      return 'heal';
  }
}

const formatWay = ({ from, to, both }: DirectedLink): string =>
  both ? `${from} ${to}` : `${from} > ${to}`;

function forServers(verb: ProcessVerb, usage = `${verb} 3`): Syntax<Fault> {
  return {
    usage,
    parse: (words, known) => {
      const servers = parseServers(words, known);
      return servers === null ? null : { verb, servers };
    },
  };
}

function forWay(verb: 'hold' | 'release', usage: string): Syntax<Fault> {
  return {
    usage,
    parse: (words, servers) => {
      const client = parseSessionWord(words);
      if (client !== null) return { verb: `${verb}Client`, client };
      const way = parseWay(words, servers);
      return way === null ? null : { verb, way };
    },
  };
}

function forClient(verb: 'expire' | 'cut'): Syntax<Fault> {
  return {
    usage: `${verb} CLIENT (a client name in the lab, a session id such as 0x... elsewhere)`,
    parse: ([client = '', ...more]) => (client === '' || more.length > 0 ? null : { verb, client }),
  };
}

/** Returns the only word if it looks like a session id. A short number is a server, as in the incomplete `hold 1`. */
function parseSessionWord([word = '', ...more]: readonly string[]): string | null {
  return more.length === 0 && /^(0x[\da-f]+|-?[\da-f]{15,})$/i.test(word) ? word : null;
}

/** Parses `1 2` (both directions) or `1 > 2` (one direction). */
function parseWay(words: readonly string[], servers: KnownServers): DirectedLink | null {
  const oneWay = words.length === 3 && words[1] === '>';
  if (words.length !== 2 && !oneWay) return null;
  const [from, to] = parseServers([words[0] ?? '', words.at(-1) ?? ''], servers) ?? [];
  return from === undefined || to === undefined || from === to ? null : { from, to, both: !oneWay };
}

function parseServers(words: readonly string[], servers: KnownServers): readonly number[] | null {
  const found = words.map((word) => parseServer(word, servers));
  return found.length > 0 && found.every((server) => server !== null) ? found : null;
}

/**
 * Parses a server id. Returns null if the word is not a number.
 * @throws FaultError if there is no such server
 */
export function parseServer(word: string, servers: KnownServers): number | null {
  if (!/^\d+$/.test(word)) return null;
  const server = Number(word);
  if (servers === null || servers.includes(server)) return server;
  throw new FaultError(`there is no server ${word}: this ensemble has ${formatRange(servers)}.`);
}

/** Formats server ids as `1 to 3`, or as `1, 2, 5` if there are gaps. */
function formatRange(servers: readonly number[]): string {
  const [first, last] = [servers[0], servers.at(-1)];
  const hasNoGap = servers.every((server, index) => server === (first ?? 0) + index);
  return hasNoGap && servers.length > 1 ? `${first} to ${last}` : servers.join(', ') || 'none';
}
