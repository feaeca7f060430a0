/** What the Code page remembers in this browser: drafts, the last exercise, and whether a run was interrupted. */

import { sha256 } from '@noble/hashes/sha2.js';
import { bytesToHex, utf8ToBytes } from '@noble/hashes/utils.js';
import { StoredDraft } from '../../../../ui/base/util/storedDraft.ts';
import { storedText } from '../../../../ui/base/util/siteData.ts';

/** The number is the version of the stored format. */
const PREFIX = 'tabkeeper.code.1.';
const STOPPING_MS = 30_000;
const LINK_HASH_BYTES = 16;

const lastExercise = storedText(`${PREFIX}last`);
/** Set while code runs. It is in `sessionStorage`, which belongs to one tab and survives that tab's crash. */
const runningMark = storedText(`${PREFIX}running`, 'sessionStorage');
/**
 * The storage key of an older format, which kept the edits for only one shared link. Its value is
 * the link's content, a line break, and the edited code.
 */
const onlySharedDraft = storedText(`${PREFIX}shared`);

export const openDraft = (exerciseId: string): StoredDraft =>
  new StoredDraft(`${PREFIX}draft.${exerciseId}`);

/** Edits to code from a link are stored apart from the visitor's own draft, and from those of other links. */
export function openSharedDraft(link: string): StoredDraft {
  const hash = bytesToHex(sha256(utf8ToBytes(link)).subarray(0, LINK_HASH_BYTES));
  const draft = new StoredDraft(`${PREFIX}shared.${hash}`);
  const old = onlySharedDraft.read();
  if (old?.startsWith(`${link}\n`) === true && draft.replace(null, old.slice(link.length + 1)))
    onlySharedDraft.update(() => null);
  return draft;
}

export const loadLastExercise = (): string | null => lastExercise.read();

export const saveLastExercise = (id: string): boolean => lastExercise.update(() => id);

let unmarkTimer: ReturnType<typeof setTimeout> | undefined;

export function markRunning(isRunning: boolean): void {
  clearTimeout(unmarkTimer);
  runningMark.update(() => (isRunning ? 'true' : null));
}

/**
 * Clears the running mark after a delay. A Worker that is told to stop keeps running for some seconds, and can still
 * crash the tab.
 */
export function markStopping(): void {
  clearTimeout(unmarkTimer);
  unmarkTimer = setTimeout(() => markRunning(false), STOPPING_MS);
}

/**
 * Whether the running mark is still set from before this page loaded. `pagehide` would have cleared it, so the tab
 * crashed during a run. Clears the mark, so that the crash is reported only once.
 */
export function takeCrashMark(): boolean {
  const hasCrashed = runningMark.read() !== null;
  markRunning(false);
  return hasCrashed;
}
