/** The navigation keys of every view that is a single tab stop: lists, trees, tables, pictures. */

import { createKeybindingsHandler } from 'tinykeys';

export interface Walk {
  /** The index of the current item; negative if there is none yet. */
  readonly at: () => number;
  readonly count: () => number;
  /** Makes an existing item the current one. */
  readonly go: (index: number) => unknown;
  /** The number of items that Page Up and Page Down skip. Without it these keys scroll as usual. */
  readonly pageLength?: () => number;
}

/**
 * A handler for `onkeydown`: up, down, Home, End, Page Up and Page Down if `walk` has pages, and the keys in `more`.
 * The browser's own action of these keys is prevented.
 */
export function listKeys(
  walk: Walk,
  more: Readonly<Record<string, () => unknown>> = {},
): (event: KeyboardEvent) => void {
  const { at, count, go, pageLength } = walk;
  const goTo = (index: number): unknown =>
    count() === 0 ? undefined : go(Math.min(count() - 1, Math.max(0, index)));
  const page = (direction: 1 | -1): (() => unknown) | undefined =>
    pageLength && (() => goTo(at() + direction * pageLength()));
  const actions: Record<string, (() => unknown) | undefined> = {
    ArrowDown: () => goTo(at() + 1),
    ArrowUp: () => goTo(at() < 0 ? count() - 1 : at() - 1),
    Home: () => goTo(0),
    End: () => goTo(count() - 1),
    PageDown: page(1),
    PageUp: page(-1),
    ...more,
  };
  const bindings = Object.entries(actions).flatMap(([key, action]) =>
    action === undefined ? [] : [[key, bound(action)] as const],
  );
  // By default tinykeys ignores a held key, which has to keep moving through a list.
  return createKeybindingsHandler(Object.fromEntries(bindings), { ignore: () => false });
}

const bound =
  (action: () => unknown) =>
  (event: KeyboardEvent): void => {
    event.preventDefault();
    action();
  };
