/** Which lessons somebody has finished, remembered in this browser. */

import { mayKeepData } from '../util/siteData.ts';

const KEY = 'tabkeeper.lessons';

export function finishedLessons(): ReadonlySet<string> {
  const stored = mayKeepData() ? localStorage.getItem(KEY) : null;
  return new Set(stored?.split(' ').filter((id) => id !== ''));
}

export function rememberFinished(id: string): void {
  if (mayKeepData()) localStorage.setItem(KEY, [...finishedLessons(), id].join(' '));
}
