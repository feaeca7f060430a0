/**
 * The page's theme and size. The theme is the system's until the user chooses one, which this browser remembers. The
 * size belongs to the tab, since only the one on a projector needs to be larger.
 */

import { mayKeepData } from './siteData.ts';

const KEY = 'tabkeeper.theme';
const SIZE_KEY = 'tabkeeper.size';
const PROJECTOR = 'projector';

export type Theme = 'light' | 'dark';

const systemTheme = (): Theme =>
  matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light';

const chosenTheme = (): Theme | null => {
  const stored = localStorage.getItem(KEY);
  return stored === 'light' || stored === 'dark' ? stored : null;
};

export function applyChosenTheme(): void {
  if (!mayKeepData()) return;
  const chosen = chosenTheme();
  if (chosen !== null) document.documentElement.dataset['theme'] = chosen;
  setProjector(sessionStorage.getItem(SIZE_KEY) === PROJECTOR);
}

export const isProjector = (): boolean => document.documentElement.dataset['size'] === PROJECTOR;

/** Makes everything 1.5 times as large, so that it can be read from the back row. */
export function setProjector(wanted: boolean): void {
  const size = wanted ? PROJECTOR : 'desk';
  sessionStorage.setItem(SIZE_KEY, size);
  document.documentElement.dataset['size'] = size;
  dispatchEvent(new Event('resize'));
}

/** Switches between light and dark, and remembers the choice. */
export function toggleTheme(): Theme {
  const next = (chosenTheme() ?? systemTheme()) === 'dark' ? 'light' : 'dark';
  localStorage.setItem(KEY, next);
  document.documentElement.dataset['theme'] = next;
  return next;
}
