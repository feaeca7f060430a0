/** The state of each client at one moment, from the run's news about clients. Pure. */

import type { RequestResult, LabClientRequest } from '../../../lab/labClient.ts';
import type { LabClientRecord } from '../../../lab/labMessages.ts';
import { parseRecordedCommand } from '../../../faults/command.ts';
import type { EnsembleCommand } from '../../../core/ports/command.ts';
import { joinWords } from '../../../faults/words.ts';

export interface ClientView {
  readonly name: string;
  /** Null while it looks for a server. */
  readonly server: number | null;
  /** The server that it was connected to last; null: none yet. */
  readonly home: number | null;
  readonly pending: LabClientRequest | null;
  readonly last: { readonly request: LabClientRequest; readonly outcome: RequestResult } | null;
  /** The node whose watch has fired since the last answer. */
  readonly firedPath: string | null;
  /** The client believes that it has the lock: it created the node, and does not know of an end of its session. */
  readonly hasLock: boolean;
}

export const LOCK = '/lock';

const fresh = (name: string): ClientView => ({
  name,
  server: null,
  home: null,
  pending: null,
  last: null,
  firedPath: null,
  hasLock: false,
});

export function clientsAfter(all: readonly LabClientRecord[]): readonly ClientView[] {
  const clients = new Map<string, ClientView>();
  for (const { name, event: news } of all) {
    clients.set(name, after(clients.get(name) ?? fresh(name), news));
  }
  return [...clients.values()];
}

function after(client: ClientView, news: LabClientRecord['event']): ClientView {
  switch (news.type) {
    case 'connected':
      return { ...client, server: news.server, home: news.server };
    case 'lost':
      return { ...client, server: null, hasLock: client.hasLock && !news.expired };
    case 'asked':
      return { ...client, pending: news.request };
    case 'answered': {
      const { request, outcome } = news;
      const hasLock = request.path === LOCK ? lockAfter(client, request, outcome) : client.hasLock;
      return { ...client, pending: null, last: { request, outcome }, firedPath: null, hasLock };
    }
    case 'watchFired':
      return { ...client, firedPath: news.path };
  }
}

function lockAfter(
  { hasLock }: ClientView,
  { op }: LabClientRequest,
  { kind }: RequestResult,
): boolean {
  if (kind !== 'done') return hasLock;
  return op === 'create' || (hasLock && op !== 'delete');
}

/** What the client knows, in a few words. */
export function clientStatus({ server, pending, last, firedPath }: ClientView): string {
  if (pending !== null) return `${wishText(pending)}: waits for an answer`;
  if (firedPath !== null) return `was told that ${firedPath} has changed`;
  if (last !== null) return answerText(last);
  return server === null ? 'looks for a server' : 'has asked for nothing yet';
}

/** The same as a sentence, for somebody who meets a client for the first time. */
export function describeClient({ name, server, pending, last, firedPath }: ClientView): string {
  if (pending !== null) return `${name} waits for an answer: ${wishText(pending)}.`;
  if (firedPath !== null) return `${name} was told that ${firedPath} has changed.`;
  const answer = last === null ? null : toldText(last);
  const position = server === null ? 'looks for a server' : `is connected to server ${server}`;
  return answer === null ? `${name} ${position}.` : `${name} ${position}. ${answer}`;
}

/** ZooKeeper's errors that need no more than everyday words. */
const REFUSALS: Readonly<Record<string, string>> = {
  NoNode: 'does not exist',
  NodeExists: 'exists already',
};

function toldText({ request, outcome }: NonNullable<ClientView['last']>): string {
  const asked = wishText(request);
  if (outcome.kind === 'unknown') return `Last answer: none, the connection was lost (${asked}).`;
  if (outcome.kind === 'refused') {
    const reason = REFUSALS[outcome.error];
    const why =
      reason === undefined ? `refused, ${outcome.error}` : `no, ${request.path} ${reason}`;
    return `Last answer: ${why} (${asked}).`;
  }
  return `Last answer: ${request.op === 'read' ? (outcome.text ?? '') : 'done'} (${asked}).`;
}

function answerText({ request, outcome }: NonNullable<ClientView['last']>): string {
  const asked = wishText(request);
  switch (outcome.kind) {
    case 'unknown':
      return isWrite(request) ? `${asked}: cannot know whether it was done` : `${asked}: no answer`;
    case 'refused':
      return `${asked}: refused (${outcome.error})`;
    case 'done':
      return request.op === 'read'
        ? `${request.path} is “${outcome.text ?? ''}”`
        : `${asked}: done`;
  }
}

const isWrite = ({ op }: LabClientRequest): boolean =>
  op === 'create' || op === 'set' || op === 'delete';

function wishText(request: LabClientRequest): string {
  const data = request.op === 'create' || request.op === 'set' ? ` ${request.data}` : '';
  return `${request.op} ${request.path}${data}`;
}

/** The command that repeats a write with an unknown result; null without such a write. */
export function retryCommand({ name, pending, last }: ClientView): string | null {
  if (pending !== null || last === null || last.outcome.kind !== 'unknown') return null;
  const { request } = last;
  if (!isWrite(request)) return null;
  const data = request.op === 'create' || request.op === 'set' ? [request.data] : [];
  const kind = request.op === 'create' && request.kind !== 'persistent' ? [request.kind] : [];
  return joinWords([request.op, name, request.path, ...data, ...kind]);
}

const NAMES = ['Alice', 'Bob', 'Carol', 'Dave', 'Eve', 'Frank'];

/** The name for a new client; null if there are enough. */
export const nextName = (clients: readonly ClientView[]): string | null =>
  NAMES.find((name) => clients.every((client) => client.name !== name)) ?? null;

/** The clients with a steady load after these commands. */
export const clientsUnderLoad = (commands: readonly string[]): readonly string[] =>
  switchedOn(commands, 'load', ['rest', 'leave']);

export const frozenClients = (commands: readonly string[]): readonly string[] =>
  switchedOn(commands, 'freezeClient', ['thawClient']);

function switchedOn(
  commands: readonly string[],
  on: EnsembleCommand['verb'],
  off: readonly EnsembleCommand['verb'][],
): readonly string[] {
  const names = new Set<string>();
  for (const command of commands.map(parseRecordedCommand)) {
    if (command === null || !('client' in command)) continue;
    if (command.verb === on) names.add(command.client);
    if (off.includes(command.verb)) names.delete(command.client);
  }
  return [...names];
}
