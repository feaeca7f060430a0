/**
 * Keeps the keyboard focus when the focused control disappears or is disabled. A browser would move
 * the focus to the body, where a screen reader loses its place and Space pauses the view.
 * `focusSuccessor.ts` chooses the control that gets the focus.
 */

import { describePlace, findSuccessor, isUsable, type Place } from './focusSuccessor.ts';

/**
 * How long to wait for a replacement, which can appear late, for example while the next lesson
 * loads. Moving the focus later than this would startle the user.
 */
const REPLACEMENT_WAIT_MS = 3_000;
const WATCHED_CHANGES = {
  childList: true,
  attributeFilter: ['disabled', 'hidden', 'inert', 'open', 'class'],
};

/** The last focused control of the page, and then of each open dialog or menu. */
let places: Place[] = [];
/** Set through `rememberFocus`. When the next control is lost, the focus returns here. */
let returnPlace: Place | null = null;
/** A lost control whose replacement may still appear. */
let awaited: { readonly place: Place; readonly untilMs: number } | null = null;
let isByPointer = false;
/** True if this module has moved the focus since the last key was pressed. */
let hasMoved = false;

const hasNoFocus = (): boolean =>
  document.activeElement === null ||
  document.activeElement === document.body ||
  !isUsable(document.activeElement);

/**
 * For a view that opens in place of others, such as a replay. Call this before the view is drawn,
 * and call the returned function just before the view closes. If closing loses the focus, the focus
 * returns to where it was before.
 */
export function rememberFocus(): () => void {
  const place = places.find(({ layer }) => layer === document.body) ?? null;
  return () => {
    returnPlace = place;
    requestAnimationFrame(() => (returnPlace = null));
  };
}

/** Call it once, when the page starts. */
export function keepFocus(): void {
  // Only the focused control's ancestors are observed, so that a busy room costs nothing.
  const ancestorChanges = new MutationObserver((records) => {
    const { control } = places.at(-1) ?? {};
    if (control === undefined) return;
    // Reordering a list removes an item for a moment. The control has then lost the focus, although
    // it is usable again by now.
    const wasRemoved = records.some(({ removedNodes }) =>
      [...removedNodes].some((node) => node.contains(control)),
    );
    // Measuring forces a layout, so changes that only add or remove the control's siblings are
    // ignored.
    const isLost =
      wasRemoved || (records.some(({ type }) => type === 'attributes') && !isUsable(control));
    if (isLost && hasNoFocus()) recover();
  });
  const pageChanges = new MutationObserver(() => {
    if (awaited === null || performance.now() > awaited.untilMs) return stopWaiting();
    const successor = findSuccessor(awaited.place, isByPointer);
    if (successor !== null && (successor.isReplacement || hasNoFocus())) recover(awaited.place);
  });

  function stopWaiting(): void {
    awaited = null;
    pageChanges.disconnect();
  }

  // Uses `filter` and `at`, because the oldest phones in an audience lack `findLast`.
  function recover(
    lost = returnPlace ?? places.filter(({ layer }) => layer.isConnected).at(-1),
  ): void {
    if (lost === undefined) return;
    const untilMs = awaited?.untilMs ?? performance.now() + REPLACEMENT_WAIT_MS;
    // The lost control may itself be a neighbour that got the focus temporarily. Then keep waiting
    // for the replacement of the original control.
    const place = awaited?.place.layer.isConnected === true ? awaited.place : lost;
    const successor = findSuccessor(place, isByPointer);
    successor?.element.focus({ preventScroll: true });
    hasMoved = true;
    if (successor?.isReplacement === true) return stopWaiting();
    awaited = { place, untilMs };
    pageChanges.observe(document.body, { ...WATCHED_CHANGES, subtree: true });
  }

  function notePlace(): void {
    const control = document.activeElement;
    if (!(control instanceof HTMLElement) || control === document.body) return;
    stopWaiting();
    const place = describePlace(control);
    const at = places.findIndex(({ layer }) => layer === place.layer);
    const below = at < 0 ? places : places.slice(0, at);
    places = [...below.filter(({ layer }) => layer.isConnected), place];
    ancestorChanges.disconnect();
    for (let each: Element | null = control; each !== null; each = each.parentElement)
      ancestorChanges.observe(each, WATCHED_CHANGES);
  }

  /**
   * Recovers the focus if CSS has hidden the control, which the observers do not see. If the
   * control is still usable, the user or the page removed the focus on purpose, so nothing is done.
   */
  function checkBlur(): void {
    requestAnimationFrame(() => {
      const { control } = places.at(-1) ?? {};
      if (control === undefined || awaited !== null || !hasNoFocus()) return;
      if (!isUsable(control)) return recover();
      places = [];
      ancestorChanges.disconnect();
    });
  }

  function onkeydown(event: KeyboardEvent): void {
    isByPointer = false;
    if (!event.repeat) hasMoved = false;
    // Ignore a held Enter after the focus has moved. It would press one control after the other.
    else if (hasMoved && event.key === 'Enter') return event.preventDefault();
    // This key may remove the control, so record its surroundings again. They may have changed
    // since it got the focus.
    if (event.key === 'Enter' || event.key === ' ') notePlace();
    stopWaiting();
  }

  function onpointerdown(): void {
    isByPointer = true;
    stopWaiting();
  }

  const options = { capture: true };
  addEventListener('focusin', notePlace, options);
  addEventListener('focusout', checkBlur, options);
  addEventListener('keydown', onkeydown, options);
  addEventListener('pointerdown', onpointerdown, options);
}
