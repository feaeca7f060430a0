/** The progress and the cancellation of tasks that take long. */

export interface LongWork {
  /** Reports how many items are done, and their total if it has only now become known. Called often. */
  progress(doneCount: number, totalCount?: number): void;
  readonly signal: AbortSignal;
}

/**
 * Requests sent at a time: enough to hide the server's latency, but few enough not to delay other
 * clients' requests.
 */
const REQUESTS_AT_A_TIME = 64;

/** For tasks without a progress display, which nobody can cancel. */
export const unwatched: LongWork = {
  signal: new AbortController().signal,
  progress: () => undefined,
};

/** For a part of `work` whose progress does not count. It is cancelled with `work`. */
export const withoutProgress = ({ signal }: LongWork): LongWork => ({
  signal,
  progress: () => undefined,
});

/** Runs `task` for each item and returns the results. Rejects at the first error, or when cancelled. */
export async function eachOf<T, Result>(
  items: readonly T[],
  work: LongWork,
  task: (item: T) => Promise<Result>,
): Promise<readonly Result[]> {
  const results: Result[] = [];
  for (const batch of batchesOf(items)) {
    work.signal.throwIfAborted();
    results.push(...(await Promise.all(batch.map(task))));
    work.progress(results.length);
  }
  return results;
}

/** The items in groups that may be requested at once. */
export function* batchesOf<T>(items: readonly T[]): Generator<readonly T[]> {
  for (let at = 0; at < items.length; at += REQUESTS_AT_A_TIME) {
    yield items.slice(at, at + REQUESTS_AT_A_TIME);
  }
}
