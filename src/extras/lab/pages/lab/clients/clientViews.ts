/** Derives each client's state at one moment from the run's client events, and describes it. Pure. */

import type { EnsembleCommand } from '../../../../../core/ports/command.ts';
import type { SessionId } from '../../../../../core/wire/ids.ts';
import { joinWords } from '../../../../../faults/words.ts';
import type { LabClientEvent, LabClientRequest, RequestResult } from '../../../labClient.ts';
import type { LabClientRecord } from '../../../labMessages.ts';
import { describeReply, describeRequest } from '../../../rules/requests.ts';
import { parseLine } from '../parsedLines.ts';

export interface ClientView {
  readonly name: string;
  /** Null while the client is disconnected. */
  readonly server: number | null;
  /** The server of its latest connection, or null if it has never connected. */
  readonly home: number | null;
  readonly sessionId?: SessionId;
  readonly pending: LabClientRequest | null;
  readonly last: { readonly request: LabClientRequest; readonly outcome: RequestResult } | null;
  /** The znode whose watch has fired since the last reply. */
  readonly firedPath: string | null;
  /** Whether the client believes that it holds the lock. Its session may have expired without its knowledge. */
  readonly hasLock: boolean;
}

export const LOCK = '/lock';

export const newClient = (name: string): ClientView => ({
  name,
  server: null,
  home: null,
  pending: null,
  last: null,
  firedPath: null,
  hasLock: false,
});

export function clientsAfter(records: readonly LabClientRecord[]): readonly ClientView[] {
  const clients = new Map<string, ClientView>();
  for (const { name, event } of records) {
    clients.set(name, applyEvent(clients.get(name) ?? newClient(name), event));
  }
  return [...clients.values()];
}

function applyEvent(client: ClientView, event: LabClientEvent): ClientView {
  switch (event.type) {
    case 'connected':
      return { ...client, server: event.server, home: event.server, sessionId: event.sessionId };
    case 'lost':
      return { ...client, server: null, hasLock: client.hasLock && !event.expired };
    case 'asked':
      return { ...client, pending: event.request };
    case 'answered': {
      const { request, outcome } = event;
      const hasLock =
        request.path === LOCK && outcome.kind === 'done'
          ? request.op === 'create' || (client.hasLock && request.op !== 'delete')
          : client.hasLock;
      return { ...client, pending: null, last: { request, outcome }, firedPath: null, hasLock };
    }
    case 'watchFired':
      return { ...client, firedPath: event.path };
  }
}

/** The client's latest request and its result, in a few words. */
export function clientStatus({ server, pending, last, firedPath }: ClientView): string {
  if (pending !== null) return `${describeRequest(pending)}: waiting for a reply`;
  if (firedPath !== null) return `Watch fired: ${firedPath} changed`;
  if (last === null) return server === null ? 'Looking for a server' : 'No requests yet';
  return `${describeRequest(last.request)}: ${describeReply(last.request, last.outcome)}`;
}

/** The command that repeats the client's last write, if its outcome is unknown. */
export function retryCommand({ name, pending, last }: ClientView): string | null {
  if (pending !== null || last?.outcome.kind !== 'unknown') return null;
  const { request } = last;
  if (request.op === 'read' || request.op === 'sync') return null;
  const data = 'data' in request ? [request.data] : [];
  const kind = request.op === 'create' && request.kind !== 'persistent' ? [request.kind] : [];
  return joinWords([request.op, name, request.path, ...data, ...kind]);
}

const NAMES = ['Alice', 'Bob', 'Carol', 'Dave', 'Eve', 'Frank'];

/** An unused name for a new client, or null if all are taken. */
export function nextName(usedNames: readonly string[]): string | null {
  const used = new Set(usedNames.map((name) => name.toLowerCase()));
  return NAMES.find((name) => !used.has(name.toLowerCase())) ?? null;
}

/**
 * The clients that the commands have added. Unlike `clientsAfter`, this includes clients that have not connected yet,
 * and so have no events.
 */
export const addedClients = (commands: readonly string[]): readonly string[] =>
  findClients(commands, 'client', []);

export const clientsUnderLoad = (commands: readonly string[]): readonly string[] =>
  findClients(commands, 'load', ['rest', 'leave']);

export const frozenClients = (commands: readonly string[]): readonly string[] =>
  findClients(commands, 'freezeClient', ['thawClient']);

/**
 * Lists the clients that are in a state that the verb `on` starts and the verbs `off` end. For
 * example, a client is frozen from `freezeClient` until `thawClient`.
 */
function findClients(
  commands: readonly string[],
  on: EnsembleCommand['verb'],
  off: readonly EnsembleCommand['verb'][],
): readonly string[] {
  const names = new Set<string>();
  for (const command of commands.map(parseLine)) {
    if (command === null || !('client' in command)) continue;
    if (command.verb === on) names.add(command.client);
    if (off.includes(command.verb)) names.delete(command.client);
  }
  return [...names];
}
