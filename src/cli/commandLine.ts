/** Reads and checks the command line. Starts nothing and prints nothing. */

import { isDeepStrictEqual, parseArgs } from 'node:util';
import { HOSTING_FLAGS, type HostingOptions, readHostingOptions } from './hostingOptions.ts';
import type { StandaloneArguments } from './serverConfig.ts';

export type CliCommand =
  | RoomsCommand
  | { readonly kind: 'server'; readonly configFile: string }
  | ({ readonly kind: 'standalone' } & StandaloneArguments)
  | ({ readonly kind: 'ensemble' } & EnsembleArguments)
  /** The command parses `args` itself. */
  | { readonly kind: SelfParsingCommand; readonly args: readonly string[] }
  | ({ readonly kind: 'show' } & ShowArguments)
  | { readonly kind: 'help'; readonly command: string | undefined }
  | { readonly kind: 'version' }
  /** Invalid arguments. `problem` says what is wrong and how to fix it. */
  | { readonly kind: 'bad'; readonly problem: string };

/** Commands that parse their own arguments, and refuse the options they do not know. */
const SELF_PARSING_COMMANDS = ['bridge', 'diagnose', 'explore', 'join', 'mark'] as const;
type SelfParsingCommand = (typeof SELF_PARSING_COMMANDS)[number];

export interface EnsembleArguments {
  readonly servers: number;
  readonly observers: number;
  /** The client port of server 1; 0 for any free ports. */
  readonly clientPort: number;
  /** The `zoo.cfg` keys and values given with `--set`, in order. */
  readonly settings: readonly (readonly [key: string, value: string])[];
  readonly productionLike: boolean;
  readonly filmData: boolean;
}

export interface ShowArguments {
  readonly file: string;
  /** 0 selects any free port. */
  readonly port: number;
  readonly mayOpenBrowser: boolean;
}

interface RoomsCommand {
  readonly kind: 'rooms';
  /** Whether to listen on all network interfaces instead of loopback only. */
  readonly allInterfaces: boolean;
  readonly https: boolean;
  readonly mayOpenBrowser: boolean;
  /** Null if neither `--port` nor `PORT` names one. 0 selects any free port. */
  readonly port: number | null;
  /** No option says how to serve, so a Tabkeeper that is running already will do. */
  readonly isPlain: boolean;
  /** Origins whose pages may embed or open the app. */
  readonly embedders: readonly string[];
  readonly hosting: HostingOptions;
}

const ROOMS_FLAGS = {
  host: { type: 'boolean' },
  https: { type: 'boolean' },
  'no-open': { type: 'boolean' },
  port: { type: 'string' },
  embed: { type: 'string', multiple: true },
  ...HOSTING_FLAGS,
} as const;

const ENSEMBLE_FLAGS = {
  servers: { type: 'string' },
  observers: { type: 'string' },
  port: { type: 'string' },
  set: { type: 'string', multiple: true },
  'production-like': { type: 'boolean' },
  'film-data': { type: 'boolean' },
} as const;

const SHOW_FLAGS = { port: ROOMS_FLAGS.port, 'no-open': ROOMS_FLAGS['no-open'] } as const;

/** Options may come before the command's name, so all are parsed together and then checked against the command. */
const ALL_FLAGS = {
  ...ROOMS_FLAGS,
  ...ENSEMBLE_FLAGS,
  help: { type: 'boolean', short: 'h' },
  version: { type: 'boolean', short: 'v' },
} as const;

const parse = (args: readonly string[]) =>
  parseArgs({ args: [...args], options: ALL_FLAGS, allowPositionals: true, tokens: true });

type Values = ReturnType<typeof parse>['values'];

interface Subcommand {
  readonly flags: object;
  read(operands: readonly string[], values: Values): CliCommand;
}

const SUBCOMMANDS: ReadonlyMap<string, Subcommand> = new Map([
  ['server', { flags: {}, read: serverCommand }],
  ['ensemble', { flags: ENSEMBLE_FLAGS, read: ensembleCommand }],
  ['show', { flags: SHOW_FLAGS, read: showCommand }],
]);

const MAX_PORT = 65_535;

/** Parses the command line. `args` excludes the program name, and `environmentPort` is the value of `PORT`. */
export function readCommand(
  args: readonly string[],
  environmentPort: string | undefined,
): CliCommand {
  const selfParsing = SELF_PARSING_COMMANDS.find((kind) => kind === args[0]);
  if (selfParsing !== undefined) {
    const own = args.includes('--') ? args.slice(0, args.indexOf('--')) : args;
    const wantsHelp = own.includes('--help') || own.includes('-h');
    return wantsHelp
      ? { kind: 'help', command: selfParsing }
      : { kind: selfParsing, args: args.slice(1) };
  }
  try {
    return toCommand(parse(args), environmentPort);
  } catch (error) {
    const problem = describeParseArgsError(error);
    if (problem === null) throw error;
    return bad(problem);
  }
}

function toCommand(
  { values, positionals, tokens }: ReturnType<typeof parse>,
  environmentPort: string | undefined,
): CliCommand {
  if (values.help === true) return { kind: 'help', command: positionals[0] };
  if (values.version === true) return { kind: 'version' };
  const [name, ...operands] = positionals;
  const subcommand = SUBCOMMANDS.get(name ?? '');
  const stray = tokens
    .flatMap((token) => (token.kind === 'option' ? [token] : []))
    .find((option) => !Object.hasOwn(subcommand?.flags ?? ROOMS_FLAGS, option.name));
  if (subcommand !== undefined) {
    if (stray === undefined) return subcommand.read(operands, values);
    return bad(`"tabkeeper ${name}" has no option --${stray.name}.`);
  }
  if (name !== undefined) {
    // Do not echo a word that may be the TURN server's secret.
    return bad(values.turn === undefined ? unknownCommand(name) : STRAY_SECRET);
  }
  if (stray === undefined) return roomsCommand(values, environmentPort);
  const example = `tabkeeper ensemble --${stray.name} ${stray.value ?? ''}`.trimEnd();
  return bad(`--${stray.name} needs a command: ${example}`);
}

/** Returns a warning for each single-valued option that is repeated. The last value wins, as in most programs. */
export function repeatedOptionWarnings(args: readonly string[]): readonly string[] {
  const { tokens } = parseArgs({ args: [...args], strict: false, tokens: true });
  const names = tokens.flatMap((token) => (token.kind === 'option' ? [token.name] : []));
  const repeatable = Object.entries(ALL_FLAGS).filter(([, flag]) => 'multiple' in flag);
  const repeated = new Set(names.filter((name, index) => names.indexOf(name) < index));
  for (const [name] of repeatable) repeated.delete(name);
  return [...repeated].map((name) => `--${name} is given more than once; the last one is used.`);
}

/** The message of a `parseArgs` error, such as an unknown option or a missing value; null for any other error. */
export function describeParseArgsError(error: unknown): string | null {
  const code = error instanceof Error && 'code' in error ? String(error.code) : '';
  if (!(error instanceof Error) || !code.startsWith('ERR_PARSE_ARGS')) return null;
  // The advice after the first sentence does not apply to this program.
  return `${error.message.split('. ', 1)[0] ?? error.message}.`;
}

function roomsCommand(values: Values, environmentPort: string | undefined): CliCommand {
  const hosting = readHostingOptions(values);
  if (typeof hosting === 'string') return bad(hosting);
  const portText = values.port ?? (environmentPort || null);
  const port = portText === null ? null : readPort(portText);
  if (portText !== null && port === null)
    return badPort(values.port === undefined ? 'PORT' : '--port', portText);
  const { host: allInterfaces = false, https = false, embed: embedders = [] } = values;
  const invalid = [...embedders, ...hosting.origins].find((text) => !isOrigin(text));
  const mayOpenBrowser = values['no-open'] !== true;
  const isPlain = isDeepStrictEqual(values, parse(mayOpenBrowser ? [] : ['--no-open']).values);
  if (invalid === undefined)
    return {
      kind: 'rooms',
      allInterfaces,
      https,
      mayOpenBrowser,
      port,
      isPlain,
      embedders,
      hosting,
    };
  const flag = embedders.includes(invalid) ? '--embed' : '--allow-origin';
  return bad(
    `${flag} is "${invalid}", but an origin is a scheme, a host and an optional port, such as https://app.example:8443.`,
  );
}

const isOrigin = (text: string): boolean =>
  /^https?:/.test(text) && URL.canParse(text) && new URL(text).origin === text;

function ensembleCommand(
  [operand]: readonly string[],
  { servers = '3', observers = '0', port = '0', set = [], ...flags }: Values,
): CliCommand {
  if (operand !== undefined) {
    return bad(
      `Unexpected argument "${operand}". For five servers: tabkeeper ensemble --servers 5`,
    );
  }
  const invalid = [servers, observers].find((text) => !/^\d{1,2}$/.test(text));
  if (invalid !== undefined) return bad(`"${invalid}" is not a number of servers up to 99.`);
  const clientPort = readPort(port);
  if (clientPort === null) return badPort('--port', port);
  const malformed = set.find((text) => text.indexOf('=') < 1);
  if (malformed !== undefined) {
    return bad(`--set is "${malformed}", but it takes key=value, such as snapCount=100.`);
  }
  const settings = set.map((text) => {
    const at = text.indexOf('=');
    return [text.slice(0, at).trim(), text.slice(at + 1).trim()] as const;
  });
  const counts = { servers: Number(servers), observers: Number(observers) };
  const { 'production-like': productionLike = false, 'film-data': filmData = false } = flags;
  return { kind: 'ensemble', ...counts, clientPort, settings, productionLike, filmData };
}

function showCommand([file, more]: readonly string[], values: Values): CliCommand {
  if (file === undefined) return bad('Which file? tabkeeper show tabkeeper-films/a-test.film.gz');
  if (more !== undefined) {
    return bad('One file at a time. To open several, run tabkeeper and drop them on /inspect.');
  }
  const { port: portText = '0' } = values;
  const port = readPort(portText);
  if (port === null) return badPort('--port', portText);
  return { kind: 'show', file, port, mayOpenBrowser: values['no-open'] !== true };
}

const SERVER_USAGE =
  '"server" takes the path of a zoo.cfg, or a port and a folder: tabkeeper server 2181 /var/lib/zookeeper';

/** Parses the same arguments as ZooKeeper: a config file, or a port, a data folder and up to two numbers. */
function serverCommand([first, dataDir, ...numbers]: readonly string[]): CliCommand {
  if (first === undefined || numbers.length > 2) return bad(SERVER_USAGE);
  if (dataDir === undefined) {
    return /^\d+$/.test(first)
      ? bad(`"server ${first}" needs a folder for the data. ${SERVER_USAGE}`)
      : { kind: 'server', configFile: first };
  }
  const clientPort = readPort(first);
  if (clientPort === null || clientPort === 0) {
    return bad(`"${first}" is not a port from 1 to ${MAX_PORT}. ${SERVER_USAGE}`);
  }
  const invalid = numbers.find((text) => !/^\d{1,9}$/.test(text));
  if (invalid !== undefined) return bad(`"${invalid}" is not a whole number. ${SERVER_USAGE}`);
  const [tickTime = null, maxClientCnxns = null] = numbers.map(Number);
  return { kind: 'standalone', clientPort, dataDir, tickTime, maxClientCnxns };
}

const STRAY_SECRET =
  'Unexpected argument. The secret of a TURN server goes in a file: --turn-secret-file <file>';

function unknownCommand(word: string): string {
  if (/^\d+$/.test(word)) return `Unexpected argument "${word}". For a port: --port ${word}`;
  if (SELF_PARSING_COMMANDS.some((name) => name === word)) {
    return `Put the command before its options: tabkeeper ${word} ...`;
  }
  return `Unknown command "${word}". (--host takes no address: it listens on all of them.)`;
}

function readPort(text: string): number | null {
  const port = Number(text);
  return /^\d+$/.test(text) && port <= MAX_PORT ? port : null;
}

const badPort = (source: string, text: string): CliCommand =>
  bad(`${source} is "${text}", but a port is a whole number from 0 to ${MAX_PORT}.`);

const bad = (problem: string): CliCommand => ({ kind: 'bad', problem });
