/**
 * What each fault does, as scripts with expected outcomes. The lab, Node and rooms all run this one table.
 *
 * Each script starts with three healthy servers: `L` is the leader, `A` and `B` follow. `client` is a client of `A`.
 */

import { generateScripts } from './generatedScripts.ts';

export type Role = 'L' | 'A' | 'B';
export type PlatformName = 'lab' | 'node' | 'room';

export type Expectation =
  /** A write through each of these servers is acknowledged, and a write through any other is not. */
  | { readonly writable: readonly Role[] }
  /** A write through this server is acknowledged, but no sooner than that. */
  | { readonly slowWrite: Role; readonly atLeastMs: number }
  /** The first write through this server is acknowledged, without a retry or a new election. */
  | { readonly writesAtOnce: Role }
  /** New znodes have a creation time that is this many hours ahead. */
  | { readonly clockAheadHours: number }
  /** What becomes of the client's connection and session. */
  | { readonly client: 'staysConnected' | 'losesConnection' | 'staysAway' | 'returns' | 'expires' }
  /** This command is refused with that reason, except on the platforms that ignore it. */
  | {
      readonly refused: string;
      readonly reason: string;
      readonly ignoredOn: readonly PlatformName[];
    };

/** Closes or reopens these servers' tabs, all at once. Where servers have no tab, they stop and start. */
export interface TabChange {
  readonly tabs: 'close' | 'reopen';
  readonly of: readonly Role[];
}

export interface FaultScript {
  readonly title: string;
  /** A string is a fault, which must be accepted. */
  readonly steps: readonly (string | TabChange | Expectation)[];
  /** For a difference that docs/faults.md lists: the platforms that behave like this. */
  readonly only?: readonly PlatformName[];
  /** Also runs in real browser tabs, which is slow. */
  readonly inTabs?: boolean;
}

const ALL = { writable: ['L', 'A', 'B'] } as const;
const WITHOUT_A = { writable: ['L', 'B'] } as const;
const WITHOUT_B = { writable: ['L', 'A'] } as const;

const close = (...of: Role[]): TabChange => ({ tabs: 'close', of });
const reopen = (...of: Role[]): TabChange => ({ tabs: 'reopen', of });

const refused = (
  line: string,
  reason: string,
  ignoredOn: readonly PlatformName[] = ['lab'],
): Expectation => ({ refused: line, reason, ignoredOn });

export const FAULT_SCRIPTS: readonly FaultScript[] = [
  {
    title: 'a stopped server closes its connections and serves again after start',
    steps: ['stop A', { client: 'losesConnection' }, WITHOUT_A, 'start A', ALL],
  },
  {
    title: 'start directly after stop restarts the server',
    steps: ['stop A', 'start A', { client: 'losesConnection' }, ALL],
  },
  {
    title: 'crash breaks the connections of the server',
    steps: ['crash A', { client: 'losesConnection' }, WITHOUT_A, 'start A', ALL],
  },
  {
    title: 'powerOff leaves the connections open and silent',
    steps: ['powerOff A', { client: 'staysConnected' }, WITHOUT_A, 'start A', ALL],
    inTabs: true,
  },
  {
    title: 'crash does not break the silence of a server without power',
    steps: [
      'powerOff A',
      refused('crash A', 'has no power', ['lab', 'node']),
      { client: 'staysConnected' },
    ],
  },
  {
    title: 'a wiped server is down, and catches up after start',
    steps: [ALL, 'wipe A', WITHOUT_A, 'start A', ALL],
  },
  {
    title: 'wipe breaks the connections of the server',
    only: ['node', 'room'],
    steps: ['wipe A', { client: 'losesConnection' }],
  },
  {
    title: 'wipe leaves the connections open and silent',
    only: ['lab'],
    steps: ['wipe A', { client: 'staysConnected' }],
  },
  {
    title: 'a frozen server keeps its connections and answers only after thaw',
    steps: ['freeze A', { client: 'staysConnected' }, WITHOUT_A, 'thaw A', ALL],
  },
  {
    title: 'a freeze ends with the process',
    steps: ['freeze A', 'crash A', { client: 'losesConnection' }, 'start A', ALL],
  },
  {
    title: 'a frozen server cannot stop',
    steps: [
      'freeze A',
      refused('stop A', 'thaw it first'),
      { client: 'staysConnected' },
      'thaw A',
      ALL,
    ],
  },
  {
    title: 'a command that makes no sense changes nothing',
    steps: [
      refused('start A', 'is already running'),
      refused('thaw A', 'is not frozen'),
      { client: 'staysConnected' },
      'crash A',
      refused('freeze A', 'is not running'),
      refused('stop A', 'is not running', ['lab', 'node']),
      'start A',
      ALL,
    ],
  },
  {
    title: 'slow disks delay writes, also after a restart',
    steps: ['disk A slow', 'crash A B', 'start A', { slowWrite: 'L', atLeastMs: 45 }],
  },
  {
    title: 'a full disk ends the server at its next write',
    steps: ['disk A full', WITHOUT_A, { client: 'losesConnection' }],
  },
  {
    title: 'a server that a full disk has ended can be started',
    only: ['lab', 'node'],
    steps: [
      'disk A full',
      WITHOUT_A,
      refused('freeze A', 'is not running'),
      'disk A normal',
      'start A',
      ALL,
    ],
  },
  {
    title: 'clock jumps add up and end no session',
    steps: [
      'clock L +10800000',
      'clock L -3600000',
      { clockAheadHours: 2 },
      { client: 'staysConnected' },
    ],
  },
  {
    title: 'a held link delivers nothing until release',
    steps: ['hold L A', WITHOUT_A, 'release L A', ALL],
  },
  {
    title: 'release in one direction leaves the other held',
    steps: ['hold L A', 'release L > A', WITHOUT_A, 'release A > L', ALL],
  },
  {
    title: 'a held link stays held when its server restarts',
    steps: ['hold L A', 'crash A', 'start A', WITHOUT_A],
  },
  {
    title: 'slow after hold lets messages through, late',
    steps: ['hold L A', 'slow L A 100', { slowWrite: 'A', atLeastMs: 190 }],
    inTabs: true,
  },
  {
    title: 'hold after slow stops messages',
    steps: ['slow L A 10', 'hold L A', WITHOUT_A],
  },
  {
    title: 'release delivers at once what a slow link was delaying',
    steps: ['slow L A 60000', WITHOUT_A, 'release L A', { writesAtOnce: 'A' }],
  },
  {
    title: 'servers connect again after break',
    steps: ['break L A', { client: 'losesConnection' }, ALL],
  },
  {
    title: 'only the majority of a partition can write, until heal',
    steps: ['partition A | L B', WITHOUT_A, 'heal', ALL],
  },
  {
    title: 'servers that a partition does not name form one more group',
    steps: ['partition A | B', { writable: [] }],
    inTabs: true,
  },
  {
    title: 'a second partition replaces the first',
    steps: ['partition A | L B', WITHOUT_A, 'partition B | L A', WITHOUT_B],
    inTabs: true,
  },
  {
    title: 'slow does not open a partition',
    steps: ['partition A | L B', 'slow L A 10', WITHOUT_A],
  },
  {
    title: 'a held link stays held when a partition over it is replaced',
    steps: ['hold L A', 'partition A | L B', 'partition B | L A', { writable: [] }],
  },
  {
    title: 'release opens a partition between two servers',
    steps: ['partition A | L | B', 'release L A', WITHOUT_B],
  },
  {
    title: 'heal ends faults of the network only',
    only: ['lab', 'node'],
    steps: ['crash A', 'hold L B', 'clock L +3600000', 'heal', WITHOUT_A, { clockAheadHours: 1 }],
  },
  {
    title: 'heal ends every fault',
    only: ['room'],
    steps: ['crash A', 'hold L B', 'clock L +3600000', 'heal', ALL, { clockAheadHours: 0 }],
  },
  {
    title: 'expire ends the session of a client',
    steps: ['expire client', { client: 'expires' }, ALL],
  },
  {
    title: 'a client that is cut off reaches no server until heal',
    steps: ['cut client', { client: 'staysAway' }, ALL, 'heal', { client: 'returns' }],
  },
  {
    title: 'a client that is cut off learns only after heal that its session has expired',
    steps: ['cut client', 'expire client', { client: 'staysAway' }, 'heal', { client: 'expires' }],
  },
  {
    title: 'a held client notices neither its expiry nor a crash until it is released',
    only: ['node', 'room'],
    steps: [
      'hold client',
      'expire client',
      'crash A',
      { client: 'staysConnected' },
      'start A',
      'release client',
      { client: 'expires' },
    ],
  },
  {
    title: 'cut disconnects a held client, and heal ends both faults',
    only: ['node', 'room'],
    steps: [
      'slow client 10',
      'hold client',
      'cut client',
      { client: 'losesConnection' },
      'heal',
      { client: 'returns' },
    ],
  },
  {
    title: 'a partition covers a server whose tab is closed',
    steps: [close('A'), 'partition A | L B', reopen('A'), WITHOUT_A, 'heal', ALL],
  },
  {
    title: 'a reopened tab still delays what it receives',
    steps: ['slow L > A 300', close('A'), reopen('A'), { slowWrite: 'A', atLeastMs: 290 }],
    inTabs: true,
  },
  {
    title: 'disk and clock faults outlive two tabs that reopen at once',
    steps: [
      'disk A slow',
      'clock A +3600000',
      close('A', 'B'),
      'disk B slow',
      'clock B +3600000',
      'clock L +3600000',
      reopen('A', 'B'),
      { slowWrite: 'L', atLeastMs: 45 },
      { clockAheadHours: 1 },
    ],
  },
  {
    title: 'a disk is still full when its tab reopens',
    only: ['room'],
    steps: [close('A'), 'disk A full', reopen('A'), WITHOUT_A, 'heal', ALL],
  },
  {
    title: 'reopening a tab starts its server, which no command can',
    only: ['room'],
    steps: [
      'crash A',
      close('A'),
      reopen('A'),
      ALL,
      close('B'),
      WITHOUT_B,
      refused('start B', 'Open its tab'),
    ],
  },
  ...(await generateScripts()),
];

export const scriptsFor = (platform: PlatformName): readonly FaultScript[] =>
  FAULT_SCRIPTS.filter(({ only }) => only?.includes(platform) ?? true);
