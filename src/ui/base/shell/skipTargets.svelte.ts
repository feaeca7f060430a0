/** The parts of the page to which the skip links lead. */

import type { Attachment } from 'svelte/attachments';

interface SkipTarget {
  readonly label: string;
  readonly element: HTMLElement;
}

let targets: readonly SkipTarget[] = [];
let shown = $state.raw(targets);

export const listSkipTargets = (): readonly SkipTarget[] => shown;

/** Adds a skip link to the element, which needs `tabindex="-1"`. */
export const skipTarget =
  (label: string): Attachment<HTMLElement> =>
  (element) => {
    const target = { label, element };
    shown = targets = [...targets, target].sort((one, other) =>
      one.element.compareDocumentPosition(other.element) & Node.DOCUMENT_POSITION_FOLLOWING
        ? -1
        : 1,
    );
    return () => void (shown = targets = targets.filter((each) => each !== target));
  };
