/** What the Code page remembers in this browser: drafts, the last exercise, and whether a run was interrupted. */

import { mayKeepData } from '../../../../ui/base/util/siteData.ts';

/** The number is the version of the stored format. */
const PREFIX = 'tabkeeper.code.1.';
const LAST_KEY = `${PREFIX}last`;
/** Edits to code from a link: the link's content, a line break and the code. Only the latest link has an entry. */
const SHARED_KEY = `${PREFIX}shared`;
/** In `sessionStorage`, which belongs to the tab and outlives a crash. */
const RUNNING_KEY = `${PREFIX}running`;
const STOPPING_MS = 30_000;

const draftKey = (exerciseId: string): string => `${PREFIX}draft.${exerciseId}`;

const load = (key: string): string | null => (mayKeepData() ? localStorage.getItem(key) : null);

/** Null removes the entry. Returns false if the browser refuses to store it. */
function save(area: 'localStorage' | 'sessionStorage', key: string, value: string | null): boolean {
  try {
    if (value === null) globalThis[area].removeItem(key);
    else globalThis[area].setItem(key, value);
    return true;
  } catch (error) {
    if (error instanceof DOMException || !mayKeepData()) return false;
    throw error;
  }
}

export const loadDraft = (exerciseId: string): string | null => load(draftKey(exerciseId));

export const saveDraft = (exerciseId: string, code: string | null): boolean =>
  save('localStorage', draftKey(exerciseId), code);

export function loadSharedDraft(link: string): string | null {
  const stored = load(SHARED_KEY);
  return stored?.startsWith(`${link}\n`) === true ? stored.slice(link.length + 1) : null;
}

export const saveSharedDraft = (link: string, code: string): boolean =>
  save('localStorage', SHARED_KEY, `${link}\n${code}`);

export const loadLastExercise = (): string | null => load(LAST_KEY);

export const saveLastExercise = (id: string): boolean => save('localStorage', LAST_KEY, id);

let unmarkTimer: ReturnType<typeof setTimeout> | undefined;

export function markRunning(isRunning: boolean): void {
  clearTimeout(unmarkTimer);
  save('sessionStorage', RUNNING_KEY, isRunning ? 'true' : null);
}

/** A Worker that is told to stop runs on for some seconds, and can still crash the tab. */
export function markStopping(): void {
  clearTimeout(unmarkTimer);
  unmarkTimer = setTimeout(() => markRunning(false), STOPPING_MS);
}

/** Whether this tab ended during a run without `pagehide`, which means that it crashed. Reports that only once. */
export function takeCrashMark(): boolean {
  const hasCrashed = mayKeepData() && sessionStorage.getItem(RUNNING_KEY) !== null;
  markRunning(false);
  return hasCrashed;
}
