/**
 * Makes a double click one action. The first click often puts another button under the pointer, or changes what the
 * button does, and the second click was not meant for that. Quick clicks on an unchanged control all count, unless
 * it opens a tab or has `data-single-click`, as the lab's commands do.
 */

const CONTROLS =
  'a[href], button, input, select, textarea, label, summary, [role^="menuitem"], [role="tab"], [role="option"]';

interface Click {
  readonly control: Element | null;
  readonly label: string | null;
}

function describeClick({ target }: MouseEvent): Click {
  const hit = target instanceof Element ? target.closest(CONTROLS) : null;
  // A click on a label makes the browser click the label's field too. Treat both as the same
  // control.
  const control = hit instanceof HTMLLabelElement ? hit.control : hit;
  return { control, label: control?.getAttribute('aria-label') ?? control?.textContent ?? null };
}

const actsOnce = (control: Element | null): boolean =>
  control?.matches('a[target="_blank"], [data-single-click]') === true;

/**
 * Call this before any other click listener is added to the window. Returns a function that stops
 * the filtering.
 */
export function ignoreStrayDoubleClicks(): () => void {
  let first: Click = { control: null, label: null };
  function check(event: MouseEvent): void {
    const click = describeClick(event);
    // `detail` is the click count. It is 0 for the keyboard and for scripts, and 1 for each of a
    // test's clicks, so those are never ignored.
    if (event.detail === 1) first = click;
    if (event.detail <= 1) return;
    const isSame = click.control === first.control && click.label === first.label;
    if (isSame && !actsOnce(click.control)) return;
    event.preventDefault();
    event.stopImmediatePropagation();
  }
  addEventListener('click', check, { capture: true });
  return () => removeEventListener('click', check, { capture: true });
}
