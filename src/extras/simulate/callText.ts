/** Describes a call and its result in words. Pure. */

import { errorName, KeeperError } from '../../core/wire/errorCodes.ts';
import { opName } from '../../core/wire/opCodes.ts';
import { formatDuration, formatValue, isError, shorten } from './formatValue.ts';
import type { Call, Trace, TracedSession } from './trace.ts';

const MAX_VALUE_LENGTH = 80;

/** Formats a value for a code span. Backticks are replaced, because they would end the span. */
const brief = (value: unknown): string =>
  shorten(formatValue(value), MAX_VALUE_LENGTH).replaceAll('`', "'");

/** Shows JSON data as it is, because quoting it again makes it hard to read. */
const briefData = (data: unknown): string =>
  brief(data).replace(/^"([[{].*?)"?$/, (_, json: string) => json.replaceAll('\\"', '"'));

const field = (value: unknown, name: string): unknown =>
  typeof value === 'object' && value !== null ? Reflect.get(value, name) : undefined;

export const nameOfError = (error: unknown): string => {
  if (error instanceof KeeperError) return errorName(error.code);
  return isError(error) ? error.name : 'Error';
};

/** The arguments that {@link describeCall} shows. They are formatted at once, because the program may change them. */
export function describeArguments(method: string, args: readonly unknown[]): readonly string[] {
  const [first, second] = args;
  switch (method) {
    case 'remote':
      // Drop trailing `undefined` arguments. A wrapper passes them on for optional arguments that the program never
      // wrote.
      return args.slice(0, args.findLastIndex((arg) => arg !== undefined) + 1).map(brief);
    case 'sleep':
      return [formatDuration(Number(first))];
    case 'setData':
      return [briefData(second)];
    case 'multi':
      return (Array.isArray(first) ? first : []).map(
        (op) => `${opName(Number(field(op, 'type')))} ${String(field(op, 'path'))}`,
      );
    default:
      return [];
  }
}

export function describeResult(method: string, value: unknown): string | null {
  switch (method) {
    case 'create':
      return String(value);
    case 'create2':
      return String(field(value, 'path'));
    case 'getData':
      return briefData(field(value, 'data'));
    case 'getChildren':
      return brief(field(value, 'children'));
    case 'exists':
      return value === null ? null : 'exists';
    case 'remote':
    case 'getEphemerals':
    case 'getAllChildrenNumber':
      return value === undefined ? null : brief(value);
    default:
      return null;
  }
}

/** Returns a call's short label, such as `create /lock/n-`. */
export function labelOf({ kind, method, subject, args }: Call): string {
  if (kind === 'remote') return `${subject}(${args.join(', ')})`;
  if (kind === 'sleep') return `sleep ${args[0]}`;
  if (method === 'multi') return shorten(`multi: ${args.join(', ')}`, 2 * MAX_VALUE_LENGTH);
  return subject === null ? method : `${method} ${shorten(subject, 2 * MAX_VALUE_LENGTH)}`;
}

export const actorName = (client: string | null): string => client ?? 'The program';

/** Whether the client had opened a second session before `order`. Its name alone then does not identify a session. */
export const hasSeveralSessions = ({ opened }: Trace, client: string, order: number): boolean =>
  opened.some((each) => each.client === client && each.number > 1 && each.order < order);

/** Returns `Alice`, or `Alice (session 2)` if she has had several sessions. */
export const nameWithSession = (
  trace: Trace,
  { client, number }: TracedSession,
  order: number,
): string => (hasSeveralSessions(trace, client, order) ? `${client} (session ${number})` : client);

export const callerName = (trace: Trace, { client, session, order }: Call): string =>
  session === null ? actorName(client) : nameWithSession(trace, session, order);

/** A sentence that says only that the call was made. */
export const describeStart = (call: Call, who: string): string =>
  `${who} calls \`${labelOf(call)}\`.`;

/**
 * Returns a sentence that says what the call did. If the reply was lost, the sentence says what the server did, and
 * not what the client saw.
 */
export function describeCall(call: Call, who: string): string {
  const { end, lostReply } = call;
  if (lostReply !== null) {
    if (lostReply.ok && call.method in WRITE_SENTENCES) {
      return describeSuccess(who, call, lostReply.path);
    }
    return describeStart(call, who);
  }
  if (end === null) return describeStart(call, who);
  if (end.ok) return describeSuccess(who, call, end.result);
  return `${who} calls \`${labelOf(call)}\`, which fails with \`${nameOfError(end.error)}\`.`;
}

type Sentence = (who: string, call: Call, result: string | null) => string;

const creates: Sentence = (who, _, path) => `${who} creates \`${path}\`.`;

const WRITE_SENTENCES: Readonly<Record<string, Sentence>> = {
  create: creates,
  create2: creates,
  delete: (who, { subject }) => `${who} deletes \`${subject}\`.`,
  setData: (who, { subject, args }) => `${who} sets \`${subject}\` to \`${args[0]}\`.`,
  multi: (who, call) => `${who} commits \`${labelOf(call)}\`.`,
};

const READ_SENTENCES: Readonly<Record<string, Sentence>> = {
  getData: (who, { subject }, data) => `${who} reads \`${data}\` from \`${subject}\`.`,
  getChildren: (who, { subject }, names) => `${who} lists \`${subject}\` and gets \`${names}\`.`,
  exists: (who, { subject }, result) =>
    result === null
      ? `${who} finds that \`${subject}\` does not exist.`
      : `${who} finds that \`${subject}\` exists.`,
};

function describeSuccess(who: string, call: Call, result: string | null): string {
  const sentence = WRITE_SENTENCES[call.method] ?? READ_SENTENCES[call.method];
  if (sentence !== undefined) return sentence(who, call, result);
  if (result === null) return describeStart(call, who);
  return `${who} calls \`${labelOf(call)}\` and gets \`${result}\`.`;
}
