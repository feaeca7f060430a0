/** For each challenge, the run with which this browser's user has solved it with the fewest faults. */

import { isObject, nonNegative, primitive, shape } from '../../../../../core/wire/fieldCodec.ts';
import type { StoredValue } from '../../../../../ui/base/util/siteData.ts';
import { storedJson } from '../../../../../ui/base/util/storedJson.ts';
import { decodeSavedRun, encodeSavedRun, type SavedRun } from '../../lab/saved/savedRun.ts';

interface BestRun {
  readonly faultCount: number;
  /** The run, encoded by `encodeSavedRun`. */
  readonly run: object;
}

const bestRunField = shape<BestRun>({
  faultCount: nonNegative,
  run: primitive<object>('an object', isObject),
});

const stored = (challengeId: string): StoredValue<BestRun> =>
  storedJson(`tabkeeper.challenge.1.${challengeId}`, bestRunField);

export const loadBestRun = (challengeId: string): SavedRun | null =>
  decodeSavedRun(stored(challengeId).read()?.run);

/**
 * Stores the run, unless a run with fewer faults is already stored. Returns false if the run is too large, or the
 * browser refuses to store it.
 */
export function saveBestRun(challengeId: string, faultCount: number, saved: SavedRun): boolean {
  const run = encodeSavedRun(saved);
  return (
    run !== null &&
    stored(challengeId).update((best) =>
      best !== null && best.faultCount < faultCount ? best : { faultCount, run },
    )
  );
}
