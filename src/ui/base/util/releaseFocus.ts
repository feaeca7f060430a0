/**
 * Removes the focus from a button that a presenter clicks just before pausing. If the button kept
 * the focus, Space would press it again. A press by keyboard has no click count, and keeps the
 * focus.
 */
export function releaseFocusAfterClick({ detail, currentTarget }: MouseEvent): void {
  if (detail > 0 && currentTarget instanceof HTMLElement) currentTarget.blur();
}
