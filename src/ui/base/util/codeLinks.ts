/** The URLs of the Code page. Other pages import this file, so it must not import the editor. */

import { IS_ONE_FILE, pageUrl } from './pageUrl.ts';

/** What a fragment asks the Code page to show. */
export type CodeRoute =
  | { readonly kind: 'last' }
  | { readonly kind: 'exercise'; readonly id: string }
  | { readonly kind: 'shared'; readonly encoded: string };

export function parseCodeRoute(fragment: string): CodeRoute {
  const [, encoded] = /^#code=([^&]*)/.exec(fragment) ?? [];
  if (encoded !== undefined) return { kind: 'shared', encoded };
  const [, id] = /^#exercise=([\w-]+)/.exec(fragment) ?? [];
  return id === undefined ? { kind: 'last' } : { kind: 'exercise', id };
}

export const isCodeFragment = (fragment: string): boolean =>
  fragment === '#code' || parseCodeRoute(fragment).kind !== 'last';

export const exerciseFragment = (id: string): string => `#exercise=${id}`;

/** The URL of an exercise, from any page. */
export const exerciseUrl = (id: string): string =>
  (IS_ONE_FILE ? '' : pageUrl('code')) + exerciseFragment(id);
