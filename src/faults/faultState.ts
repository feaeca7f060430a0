/**
 * Defines the semantics of faults. {@link applyFault} takes the active faults and a command, and returns the new active
 * faults. The lab, Node and rooms each keep a {@link FaultState} and make their servers match it. Pure.
 */

import type {
  ActiveFault,
  DiskCondition,
  Fault,
  ProcessFault,
  ProcessState,
  ProcessVerb,
  DirectedLink,
} from '../core/ports/command.ts';

export type { ActiveFault, ProcessState };

export interface FaultState {
  readonly servers: readonly number[];
  /** Entries that a command does not affect keep their object identity, because rooms key expiry timers by entry. */
  readonly active: readonly ActiveFault[];
}

type Kind = ActiveFault['kind'];
type OfKind<K extends Kind> = Extract<ActiveFault, { kind: K }>;
/** Selects entries by the values of their fields. */
type Selector<K extends Kind> = { readonly kind: K } & Partial<OfKind<K>>;

/** Maps each verb to the resulting process state and the states in which the verb is allowed. */
const TRANSITIONS: Readonly<
  Record<ProcessVerb, { readonly to: ProcessState; readonly from: readonly ProcessState[] | 'any' }>
> = {
  start: { to: 'running', from: ['stopped', 'crashed', 'poweredOff', 'wiped'] },
  stop: { to: 'stopped', from: ['running'] },
  crash: { to: 'crashed', from: ['running', 'frozen'] },
  powerOff: { to: 'poweredOff', from: ['running', 'frozen'] },
  freeze: { to: 'frozen', from: ['running'] },
  thaw: { to: 'running', from: ['frozen'] },
  wipe: { to: 'wiped', from: 'any' },
};

/** Returns the initial state, in which every server is stopped and has no other fault. */
export const initialFaultState = (servers: readonly number[]): FaultState => ({
  servers,
  active: servers.map((server) => ({ server, kind: 'process', state: 'stopped' })),
});

/** Adds a stopped server. No link fault applies to it yet, but the faults of clients do. */
export function withNewServer(state: FaultState, server: number): FaultState {
  const ofClients = new Map(
    state.active.flatMap((fault) =>
      'client' in fault ? [[`${fault.kind} ${fault.client}`, { ...fault, server }] as const] : [],
    ),
  );
  return {
    servers: [...state.servers, server],
    active: [...state.active, { server, kind: 'process', state: 'stopped' }, ...ofClients.values()],
  };
}

/**
 * Returns the state after the command. Servers in a state that does not allow it are skipped; see {@link checkProcessFault}.
 */
export function applyFault(state: FaultState, fault: Fault): FaultState {
  switch (fault.verb) {
    case 'start':
    case 'stop':
    case 'crash':
    case 'powerOff':
    case 'freeze':
    case 'thaw':
    case 'wipe':
      return affectedServers(state, fault).reduce(
        (next, server) => withProcessState(next, server, TRANSITIONS[fault.verb].to),
        state,
      );
    case 'disk': {
      const slot = { kind: 'disk', server: fault.server } as const;
      const added = fault.state === 'normal' ? [] : [{ ...slot, state: fault.state }];
      return replace(state, [slot], added);
    }
    case 'clock': {
      const slot = { kind: 'clock', server: fault.server } as const;
      const offsetMs = getClockOffsetMs(state, fault.server) + fault.jumpMs;
      return replace(state, [slot], offsetMs === 0 ? [] : [{ ...slot, offsetMs }]);
    }
    case 'hold':
    case 'slow': {
      const delayMs = fault.verb === 'slow' ? fault.latencyMs : Infinity;
      const slots = linkSlots('delay', fault.way);
      const added = slots.map((slot) => ({ ...slot, delayMs }));
      return replace(state, slots, added);
    }
    case 'release':
      return replace(state, [
        ...linkSlots('delay', fault.way),
        ...linkSlots('partition', fault.way),
      ]);
    case 'partition':
      return replace(state, [{ kind: 'partition' }], separate(fault.groups, state.servers));
    case 'cut': {
      const slot = { kind: 'cutOff', client: fault.client } as const;
      const added = state.servers.map((server) => ({ ...slot, server }));
      return replace(state, [slot], added);
    }
    case 'holdClient':
    case 'slowClient': {
      const delayMs = fault.verb === 'slowClient' ? fault.latencyMs : Infinity;
      const slot = { kind: 'clientDelay', client: fault.client } as const;
      const added = state.servers.map((server) => ({ ...slot, server, delayMs }));
      return replace(state, [slot], added);
    }
    case 'releaseClient':
      return replace(state, [{ kind: 'clientDelay', client: fault.client }]);
    case 'heal':
      return replace(state, [
        { kind: 'delay' },
        { kind: 'partition' },
        { kind: 'cutOff' },
        { kind: 'clientDelay' },
      ]);
    // These faults are instantaneous and do not change the state.
    case 'break':
    case 'expire':
      return state;
  }
}

/** Returns the servers whose state allows the command, in the order that the command lists them. */
export function affectedServers(state: FaultState, fault: ProcessFault): readonly number[] {
  const { from } = TRANSITIONS[fault.verb];
  return [...new Set(fault.servers)].filter(
    (server) => from === 'any' || from.includes(getProcessState(state, server)),
  );
}

/** Returns an error message for the first server whose state does not allow the command, or null if there is none. */
export function checkProcessFault(state: FaultState, fault: ProcessFault): string | null {
  const affected = affectedServers(state, fault);
  const server = fault.servers.find((each) => !affected.includes(each));
  if (server === undefined) return null;
  if (fault.verb === 'start') return `server ${server} is already running.`;
  switch (getProcessState(state, server)) {
    case 'running':
      return `server ${server} is not frozen.`;
    case 'frozen':
      return fault.verb === 'freeze'
        ? `server ${server} is frozen already.`
        : `server ${server} is frozen and cannot stop: thaw it first, or kill it with crash.`;
    case 'poweredOff':
      return `server ${server} is not running because it has no power: start it first.`;
    default:
      return `server ${server} is not running.`;
  }
}

/** Sets a server's process state. Platforms also call this when a process exits on its own. */
export function withProcessState(
  state: FaultState,
  server: number,
  process: ProcessState,
): FaultState {
  const slot = { kind: 'process', server } as const;
  return replace(state, [slot], process === 'running' ? [] : [{ ...slot, state: process }]);
}

/** Returns the partition's groups, plus one group with all the servers that it does not list. */
export function completeGroups(
  groups: readonly (readonly number[])[],
  servers: readonly number[],
): readonly (readonly number[])[] {
  const unnamed = servers.filter((server) => !groups.some((group) => group.includes(server)));
  return [...groups, unnamed].filter((group) => group.length > 0);
}

export const findFaults = <K extends Kind>(
  { active }: FaultState,
  selector: Selector<K>,
): readonly OfKind<K>[] => active.filter((entry): entry is OfKind<K> => matches(entry, selector));

export const getProcessState = (state: FaultState, server: number): ProcessState =>
  findFaults(state, { kind: 'process', server })[0]?.state ?? 'running';

/** Whether the server has a process, even a frozen one. */
export const hasProcess = (state: FaultState, server: number): boolean =>
  ['running', 'frozen'].includes(getProcessState(state, server));

export const getDiskCondition = (state: FaultState, server: number): DiskCondition =>
  findFaults(state, { kind: 'disk', server })[0]?.state ?? 'normal';

export const getClockOffsetMs = (state: FaultState, server: number): number =>
  findFaults(state, { kind: 'clock', server })[0]?.offsetMs ?? 0;

/**
 * Returns the injected delay in that direction: `Infinity` if the link is held or partitioned, null if it is healthy.
 */
export function getLinkDelayMs(state: FaultState, from: number, to: number): number | null {
  if (findFaults(state, { kind: 'partition', from, server: to }).length > 0) return Infinity;
  return findFaults(state, { kind: 'delay', from, server: to })[0]?.delayMs ?? null;
}

function replace(
  state: FaultState,
  removed: readonly { [K in Kind]: Selector<K> }[Kind][],
  added: readonly ActiveFault[] = [],
): FaultState {
  const kept = state.active.filter((entry) => !removed.some((each) => matches(entry, each)));
  return { ...state, active: [...kept, ...added] };
}

function matches(
  entry: Readonly<Record<string, unknown>>,
  selector: Readonly<Record<string, unknown>>,
): boolean {
  for (const field in selector) if (entry[field] !== selector[field]) return false;
  return true;
}

function linkSlots<K extends 'delay' | 'partition'>(
  kind: K,
  { from, to, both }: DirectedLink,
): readonly { kind: K; from: number; server: number }[] {
  const forward = { kind, from, server: to };
  return both ? [forward, { kind, from: to, server: from }] : [forward];
}

function separate(
  groups: readonly (readonly number[])[],
  servers: readonly number[],
): readonly ActiveFault[] {
  return completeGroups(groups, servers).flatMap((group) => {
    const others = servers.filter((server) => !group.includes(server));
    return group.flatMap((server) => others.map((from) => ({ kind: 'partition', server, from })));
  });
}
