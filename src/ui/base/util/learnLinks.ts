/** The URLs of the Learn page. Other pages import this file, so it must not import the course. */

import { IS_ONE_FILE, pageUrl } from './pageUrl.ts';

/** What a fragment asks the Learn page to show. `stepIndex` counts from 0, although `step=` counts from 1. */
export type LearnRoute =
  | { readonly kind: 'overview' | 'start' }
  | { readonly kind: 'lesson'; readonly id: string; readonly stepIndex: number }
  | { readonly kind: 'ownLesson'; readonly encodedText: string; readonly stepIndex: number }
  | { readonly kind: 'challenge'; readonly id: string; readonly encodedRun: string | null };

const readField = (fragment: string, name: string, pattern = '[^&]*'): string | null =>
  new RegExp(`[#&]${name}=(${pattern})`).exec(fragment)?.[1] ?? null;

/** Stops before punctuation that a chat app has included in the link. */
const ID = String.raw`[\w-]+`;

export function parseLearnRoute(fragment: string): LearnRoute {
  const stepIndex = Math.max(0, Number(readField(fragment, 'step', String.raw`\d+`)) - 1);
  const encodedText = readField(fragment, 'lesson-text');
  if (encodedText !== null) return { kind: 'ownLesson', encodedText, stepIndex };
  const lesson = readField(fragment, 'lesson', ID);
  if (lesson !== null) return { kind: 'lesson', id: lesson, stepIndex };
  const id = readField(fragment, 'challenge', ID);
  if (id !== null) return { kind: 'challenge', id, encodedRun: readField(fragment, 'run') };
  return { kind: /^#start\b/.test(fragment) ? 'start' : 'overview' };
}

/**
 * Whether the fragment belongs to the Learn page. Links from earlier releases have such fragments
 * on `lab.html`.
 */
export const isLearnFragment = (fragment: string): boolean =>
  fragment === '#learn' || parseLearnRoute(fragment).kind !== 'overview';

/** The URL of a fragment of the Learn page, such as `#start`, from any page. */
export const learnUrl = (fragment: string): string =>
  IS_ONE_FILE ? fragment : pageUrl('learn') + fragment;

export const lessonFragment = (id: string): string => `#lesson=${id}`;

export const challengeFragment = (id: string): string => `#challenge=${id}`;
