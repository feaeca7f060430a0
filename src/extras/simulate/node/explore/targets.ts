/**
 * Identifies a request across runs, and plans the faults of a search. Pure.
 *
 * Session ids, the order of connections and parts of paths change from run to run. So a request is
 * identified by a description (a _target_), such as "the first session to send its second `create`
 * of `/lock/*`".
 */

import { shorten } from '../../formatValue.ts';
import type { FaultKind } from '../../results.ts';

/** The kinds of fault, in the order in which they are tried at each request. */
export const FAULT_KINDS = [
  'lostReply',
  'lostRequest',
  'disconnect',
  'crashLeader',
  'expire',
] as const satisfies readonly FaultKind[];
export type ExploreFaultKind = (typeof FAULT_KINDS)[number];

/**
 * A `disconnect` fault hits a client that is waiting for a watch. The watched znode then changes
 * either `during` the outage or `after` it.
 */
const TIMINGS = ['after', 'during'] as const;
export type Timing = (typeof TIMINGS)[number];

const MAX_PATTERN_LENGTH = 200;
/** UUIDs, session ids, sequence numbers, timestamps and pids. */
const GENERATED = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}|[\da-f]{8,}|\d{4,}/gi;
const REPLAY = /^v1 (\w+)(?::(after|during))? ([1-9]\d{0,8}):(\w+)#([1-9]\d{0,8})(?: (\S+))?$/;

export interface Target {
  readonly method: string;
  /** Null matches any path. */
  readonly pattern: string | null;
  /** The request's position among its session's matching requests, from 1. */
  readonly count: number;
  /**
   * Which session is meant: 1 for the first session that sends `count` matching requests, 2 for the second, and so
   * on.
   */
  readonly rank: number;
}

export interface RecordedRequest {
  readonly isWrite: boolean;
  readonly byPath: Target;
  /**
   * Identifies the request by its operation and count alone, such as "the session's second
   * `create`". Used if the path has a random part that {@link maskGenerated} does not recognise.
   */
  readonly byMethod: Target;
  /**
   * The kinds of `disconnect` fault that could have been injected while the client waited for this
   * request's watch.
   */
  readonly timings?: ReadonlySet<Timing>;
}

export interface AimedFault {
  readonly kind: ExploreFaultKind;
  /** Only for `disconnect`. */
  readonly timing?: Timing;
  readonly target: Target;
}

export interface PlannedFault extends Omit<AimedFault, 'target'> {
  readonly request: RecordedRequest;
}

export const maskGenerated = (text: string): string => text.replace(GENERATED, '*');

/**
 * Converts a path to a pattern for `--replay`. Besides generated parts, this masks any character that a shell could
 * interpret inside double quotes.
 */
const toPattern = (path: string): string =>
  maskGenerated(path)
    .replace(/[^\p{L}\p{N}_./-]+/gu, '*')
    .slice(0, MAX_PATTERN_LENGTH);

/** Numbers the requests of one run. */
export class RequestCounter {
  readonly #counts = new Map<string, number>();

  next(client: string, method: string, path: string | null): Omit<RecordedRequest, 'isWrite'> {
    const byMethod = this.#target(client, method, null);
    return { byMethod, byPath: path ? this.#target(client, method, toPattern(path)) : byMethod };
  }

  #target(client: string, method: string, pattern: string | null): Target {
    const count = this.#increment(`${client} ${method} ${pattern}`);
    return { method, pattern, count, rank: this.#increment(`#${count} ${method} ${pattern}`) };
  }

  #increment(key: string): number {
    const count = (this.#counts.get(key) ?? 0) + 1;
    this.#counts.set(key, count);
    return count;
  }
}

export const isTarget = ({ byPath, byMethod }: RecordedRequest, target: Target): boolean =>
  formatTarget(target.pattern === null ? byMethod : byPath) === formatTarget(target);

/**
 * Lists the faults to try, in order. Faults at writes come before those at reads. Within each group, first
 * occurrences of a request come before its repetitions in a loop.
 */
export function planFaults(
  requests: readonly RecordedRequest[],
  kinds: readonly ExploreFaultKind[],
): PlannedFault[] {
  return [...requests]
    .sort(
      (one, other) =>
        Number(other.isWrite) - Number(one.isWrite) || one.byPath.count - other.byPath.count,
    )
    .flatMap((request) =>
      kinds.flatMap((kind): PlannedFault[] =>
        kind === 'disconnect'
          ? TIMINGS.filter((timing) => request.timings?.has(timing)).map((timing) => ({
              kind,
              timing,
              request,
            }))
          : [{ kind, request }],
      ),
    );
}

const formatTarget = ({ rank, method, count, pattern }: Target): string =>
  `${rank}:${method}#${count}${pattern === null ? '' : ` ${pattern}`}`;

/** Formats a fault as a value for `--replay`, such as `v1 lostReply 1:setData#2 /counter`. */
export const formatReplay = ({ kind, timing, target }: AimedFault): string =>
  `v1 ${kind}${timing === undefined ? '' : `:${timing}`} ${formatTarget(target)}`;

/** @throws Error with a message for the user */
export function parseReplay(text: string): AimedFault {
  const [, name, when, rank, method, count, pattern = null] =
    REPLAY.exec(text.trim().replace(/\s+/g, ' ')) ?? [];
  const kind = FAULT_KINDS.find((each) => each === name);
  const timing = TIMINGS.find((each) => each === when);
  if (
    kind === undefined ||
    method === undefined ||
    (kind === 'disconnect') !== (timing !== undefined)
  ) {
    throw new Error(
      `--replay "${shorten(text, 60)}" cannot be read. Copy the whole value, with its quotes, from a report of tabkeeper explore.`,
    );
  }
  return {
    kind,
    ...(timing && { timing }),
    target: { method, pattern, count: Number(count), rank: Number(rank) },
  };
}
