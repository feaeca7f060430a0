/** The stored record of the demo's jobs, and the check that none was lost or repeated. Pure. */

import type { GetDataResponse } from '../../core/wire/clientResponses.ts';
import type { Stat } from '../../core/wire/dataRecords.ts';
import { isObject } from '../../core/wire/fieldCodec.ts';
import { tryParseJson } from '../../core/base/json.ts';
import { decodeText } from './layout.ts';

export interface Jobs {
  /** The number of the latest job. */
  readonly done: number;
  /** Each worker's latest job. */
  readonly last: Readonly<Record<string, unknown>>;
  /** The job count that the counter znode started with, if the znode was imported. */
  readonly imported?: number;
}

/** A job whose transaction a server has acknowledged to its worker. */
export interface Acknowledgement {
  readonly worker: string;
  readonly job: number;
  /**
   * The id from {@link identifyCounter}. It is needed because a restarted demo counts from 1 again.
   */
  readonly counter: string;
}

export type JobProblem = 'lost' | 'repeated';

export const NO_JOBS: Jobs = { done: 0, last: {} };

/**
 * Identifies one counter znode. The id includes `ctime`, because a room whose data was deleted
 * reuses zxids.
 */
export const identifyCounter = ({ czxid, ctime }: Stat): string => `${czxid}/${ctime}`;

/** Invalid data in the counter is read as zero jobs, which {@link findJobProblem} then reports. */
export function readJobs({ data, stat }: GetDataResponse): Jobs {
  const json = tryParseJson(decodeText(data));
  if (!isObject(json)) return NO_JOBS;
  const { done, last } = json;
  if (typeof done !== 'number' || !isObject(last)) return NO_JOBS;
  const imported = stat.version === 0 ? done : json['imported'];
  return typeof imported === 'number' && imported > 0 ? { done, last, imported } : { done, last };
}

export function addJob(jobs: Jobs, worker: string): Jobs {
  const done = jobs.done + 1;
  return { ...jobs, done, last: { ...jobs.last, [worker]: done } };
}

/** `stored` must have been read after the acknowledgements arrived. */
export function findJobProblem(
  stored: GetDataResponse,
  acknowledged: readonly Acknowledgement[],
): JobProblem | null {
  const { done, last, imported = 0 } = readJobs(stored);
  const missing = acknowledged.find(
    ({ worker, job, counter }) =>
      counter === identifyCounter(stored.stat) && Number(last[worker] ?? 0) < job,
  );
  // An acknowledged job is missing. If the count has nevertheless reached that job's number,
  // another worker has repeated the job.
  if (missing !== undefined) return done < missing.job ? 'lost' : 'repeated';
  // Each job is one write, so the count must match the znode's version.
  const expected = imported + stored.stat.version;
  if (done === expected) return null;
  return done < expected ? 'repeated' : 'lost';
}
