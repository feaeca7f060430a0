/** Works out the path that the user means in the form for a new znode. Pure. */

import { pathText } from '../../../../events/narration/index.ts';

/** With this suggestion, Enter alone creates the first znode. */
export const EXAMPLE_PATH = '/hello';

export interface PathEdit {
  /** The field's text after the edit. */
  readonly text: string;
  /** What was typed or pasted, if the field held only the suggestion before. */
  readonly firstInput: string | null;
}

/**
 * Drops the suggested path if the user enters an absolute path after it. For example, typing `/app`
 * after the suggestion `/hello` gives `/app`.
 */
export function replaceSuggestion(suggestion: string, { text, firstInput }: PathEdit): string {
  if (firstInput?.startsWith('/') === true) return firstInput;
  const parent = suggestion.slice(0, suggestion.lastIndexOf('/') + 1);
  return text.startsWith(`${parent}/`) ? text.slice(parent.length) : text;
}

/**
 * Adds the leading slash and drops a trailing slash. A sequential znode keeps the trailing slash,
 * because the sequence number can be its whole name.
 */
export function completePath(text: string, isSequential: boolean): string {
  const path = text.startsWith('/') ? text : `/${text}`;
  return isSequential ? path : path.replace(/([^/])\/$/, '$1');
}

export function describeMissingParents(parents: readonly string[]): string | null {
  const [first, second] = parents.map((path) => pathText(path));
  if (first === undefined) return null;
  if (second === undefined) return `Also creates ${first}.`;
  return parents.length === 2
    ? `Also creates ${first} and ${second}.`
    : `Also creates ${first} and ${parents.length - 1} parents below it.`;
}
