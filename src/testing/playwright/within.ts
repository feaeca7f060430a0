/** Limits the time of a call into a tab. */

import { errorMessage } from '../../core/base/errors.ts';

/** Resolves with the result, or with the error if `work` fails or takes too long, as calls to a tab under a fault do. */
export async function within<T>(timeoutMs: number, work: Promise<T>): Promise<T | Error> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<Error>((resolve) => {
    timer = setTimeout(() => resolve(new Error('no answer in time')), timeoutMs);
  });
  try {
    return await Promise.race([work, late]);
  } catch (error) {
    return new Error(errorMessage(error));
  } finally {
    clearTimeout(timer);
  }
}
