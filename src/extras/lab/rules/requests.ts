/** Short descriptions of a run's client requests and their replies. */

import type { LabClientRecord } from '../labMessages.ts';
import type { RequestResult, LabClientRequest } from '../labClient.ts';
import { capitalize } from './clientViolation.ts';

export interface RequestSummary {
  readonly id: string;
  readonly text: string;
  /** Null while the request is pending. */
  readonly reply: string | null;
}

/** The requests sent up to `untilMs`, oldest first. */
export function summarizeRequests(
  records: readonly LabClientRecord[],
  untilMs: number,
): readonly RequestSummary[] {
  const requests = new Map<string, RequestSummary>();
  for (const { name, event, timeMs } of records) {
    if (timeMs > untilMs) break;
    if (event.type !== 'asked' && event.type !== 'answered') continue;
    const id = `${event.id} ${name}`;
    const text = `${capitalize(name)}: ${describeRequest(event.request)}`;
    const reply = event.type === 'asked' ? null : describeReply(event.request, event.outcome);
    requests.set(id, { id, text, reply });
  }
  return [...requests.values()];
}

export function describeRequest(request: LabClientRequest): string {
  switch (request.op) {
    case 'create':
    case 'set':
      return `${request.op} ${request.path} ${request.data}`;
    case 'delete':
    case 'sync':
    case 'read':
      return `${request.op} ${request.path}`;
  }
}

export function describeReply({ op, path }: LabClientRequest, outcome: RequestResult): string {
  if (outcome.kind === 'unknown') {
    return op === 'read' || op === 'sync' ? 'no reply' : 'no reply, outcome unknown';
  }
  if (outcome.kind === 'done') return op === 'read' ? `“${outcome.text ?? ''}”` : 'done';
  if (outcome.error === 'NoNode')
    return op === 'create' ? `the parent of ${path} does not exist` : `${path} does not exist`;
  return outcome.error === 'NodeExists' ? `${path} already exists` : outcome.error;
}
