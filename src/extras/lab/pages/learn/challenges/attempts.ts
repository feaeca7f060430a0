/** For each challenge, the run that this tab's user is working on, so that it survives a reload. */

import { isObject, primitive } from '../../../../../core/wire/fieldCodec.ts';
import type { StoredValue } from '../../../../../ui/base/util/siteData.ts';
import { storedJson } from '../../../../../ui/base/util/storedJson.ts';
import { decodeSavedRun, encodeSavedRun, type SavedRun } from '../../lab/saved/savedRun.ts';

const runField = primitive<object>('an object', isObject);

const stored = (challengeId: string): StoredValue<object> =>
  storedJson(`tabkeeper.attempt.1.${challengeId}`, runField, 'sessionStorage');

export const loadAttempt = (challengeId: string): SavedRun | null =>
  decodeSavedRun(stored(challengeId).read());

export function saveAttempt(challengeId: string, saved: SavedRun): void {
  // If the new attempt cannot be stored, remove the stored one, or a reload would bring back that older attempt.
  if (!stored(challengeId).write(encodeSavedRun(saved))) clearAttempt(challengeId);
}

export const clearAttempt = (challengeId: string): void => void stored(challengeId).write(null);
