/** The stored record of the demo's jobs, and the check that none was lost or repeated. Pure. */

import type { GetDataResponse } from '../../core/wire/clientResponses.ts';
import { isObject, tryParseJson } from '../../core/wire/fieldCodec.ts';
import { decodeText } from './layout.ts';

export interface Jobs {
  /** The number of the latest job. */
  readonly done: number;
  /** Each worker's latest job. */
  readonly last: Readonly<Record<string, unknown>>;
}

/** A job whose transaction a server has acknowledged to its worker. */
export interface Acknowledgement {
  readonly worker: string;
  readonly job: number;
  /** The counter's `czxid`, since a restarted demo counts from 1 again. */
  readonly counter: bigint;
}

export type JobProblem = 'lost' | 'repeated';

export const NO_JOBS: Jobs = { done: 0, last: {} };

/** Anything else that is written over the counter reads as no jobs, which {@link findJobProblem} reports. */
export function readJobs(data: Uint8Array | null): Jobs {
  const json = tryParseJson(decodeText(data));
  const { done, last } = isObject(json) ? json : NO_JOBS;
  return typeof done === 'number' && isObject(last) ? { done, last } : NO_JOBS;
}

/** `stored` must have been read after the acknowledgement arrived. */
export function findJobProblem(
  { data, stat }: GetDataResponse,
  acknowledged: Acknowledgement | null,
): JobProblem | null {
  const { done, last } = readJobs(data);
  if (
    acknowledged?.counter === stat.czxid &&
    Number(last[acknowledged.worker] ?? 0) < acknowledged.job
  ) {
    // If the count has reached that number all the same, another worker has done the job again.
    return done < acknowledged.job ? 'lost' : 'repeated';
  }
  // Each job is one write, and the servers count the writes.
  if (done === stat.version) return null;
  return done < stat.version ? 'repeated' : 'lost';
}
