/** What a recorded run looks like at one moment: its clients, the lines they wait on, and its znodes. Pure. */

import { parentPath } from '../../../../../core/tree/paths.ts';
import type { ZnodeChange } from '../../../results.ts';
import type { ClientMark } from '../../../../../ui/views/cluster/types.ts';
import { nameOf } from '../../../../../ui/views/znodes/znodeNames.ts';
import type { LineMark } from '../editor/lineMarks.ts';
import type { Recording, Wait } from '../sandbox/messages.ts';

/** Errors that mean a fault, as opposed to an ordinary answer such as `NoNode`. */
const FAULT_ERRORS = new Set<string | null>(['ConnectionLoss', 'SessionExpired', 'SessionMoved']);
const FAULTY_STATES = new Map([
  ['paused', 'paused'],
  ['expired', 'session expired'],
  ['disconnected', 'disconnected'],
  ['authFailed', 'AuthFailed'],
]);

export interface ClientMoment extends ClientMark {
  /** The line that the client waits on, or on which it has just got an error. */
  readonly line: number | null;
}

const isOpen = ({ toMs }: Wait, atMs: number): boolean => toMs === null || toMs > atMs;

/**
 * Returns what to show a client as waiting for: the call that has just failed, or else the newest
 * pending call, or else the newest pending watch.
 */
function findWait(waits: readonly Wait[], atMs: number): Wait | undefined {
  return (
    waits.findLast(({ toMs, error }) => toMs === atMs && FAULT_ERRORS.has(error)) ??
    waits.findLast((wait) => wait.kind !== 'watch' && isOpen(wait, atMs)) ??
    waits.findLast((wait) => isOpen(wait, atMs))
  );
}

function describeWait(wait: Wait | undefined): string {
  if (wait === undefined) return '';
  if (wait.kind === 'watch') return 'watching';
  // A sleep gets no label. Checkers sleep to simulate a client's work, so "sleep" would mislead.
  if (wait.kind === 'sleep') return '';
  return /^\w+/.exec(wait.label)?.[0] ?? '';
}

export function clientsAt({ clients, waits }: Recording, atMs: number): readonly ClientMoment[] {
  const past = clients.filter(({ timeMs }) => timeMs <= atMs);
  const latest = new Map(past.map((status) => [status.client, status]));
  return [...latest.values()].flatMap(({ client, state, server }) => {
    if (server === null) return [];
    const own = waits.filter((wait) => wait.client === client && wait.fromMs <= atMs);
    const wait = state === 'closed' ? undefined : findWait(own, atMs);
    const error = wait === undefined || isOpen(wait, atMs) ? null : wait.error;
    const fault = error ?? FAULTY_STATES.get(state);
    return {
      id: client,
      label: client,
      server,
      isConnected: state === 'connected' || state === 'paused',
      status: fault ?? (state === 'closed' ? 'done' : describeWait(wait)),
      isFailed: fault !== undefined,
      messages: [],
      line: wait?.line ?? null,
    };
  });
}

export function markLines(clients: readonly ClientMoment[]): readonly LineMark[] {
  const lines = new Set(clients.flatMap(({ line }) => line ?? []));
  return [...lines].map((line) => {
    const here = clients.filter((client) => client.line === line);
    const isFailed = here.some((client) => client.isFailed);
    return { line, clients: here.map(({ label }) => label), isFailed };
  });
}

export interface ZnodeTree {
  readonly nodes: ReadonlyMap<string, NonNullable<ZnodeChange['node']>>;
  /** The sorted names of each znode's children. */
  readonly children: ReadonlyMap<string, readonly string[]>;
}

export function treeAt({ znodes }: Recording, atMs: number): ZnodeTree {
  const nodes = new Map<string, NonNullable<ZnodeChange['node']>>();
  for (const { timeMs, path, node } of znodes) {
    if (timeMs > atMs) break;
    if (node === null) nodes.delete(path);
    else nodes.set(path, node);
  }
  const children = new Map<string, string[]>([['/', []]]);
  for (const path of [...nodes.keys()].filter((each) => each !== '/').sort()) {
    children.set(path, []);
    children.get(parentPath(path))?.push(nameOf(path));
  }
  return { nodes, children };
}
