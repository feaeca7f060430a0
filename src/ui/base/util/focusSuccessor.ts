/**
 * Finds the control that should get the focus when the focused control disappears or is disabled.
 * See `keepFocus.ts`.
 */

const CONTROLS = 'a[href], button, input, select, textarea, summary, [tabindex], [contenteditable]';
/**
 * These controls never inherit the focus, because the next key press may have been meant for the
 * control that is gone.
 */
const DESTRUCTIVE = '.danger, [data-destructive]';
const LAYERS = '[role="dialog"], [role="menu"]';

/** A control and its surroundings, noted while it had the focus. */
export interface Place {
  readonly control: HTMLElement;
  /** The dialog or menu that contains the control, or else the body. */
  readonly layer: Element;
  /** The control's ancestors, from its parent up to the layer. */
  readonly ancestors: readonly Element[];
  /** All controls of the layer, in document order. */
  readonly controls: readonly Element[];
  readonly identity: string;
}

export interface Successor {
  readonly element: HTMLElement;
  /**
   * False if the successor is only a neighbour. A neighbour gives the focus back if the control or
   * its replacement appears.
   */
  readonly isReplacement: boolean;
}

/** What the user knows the control by. */
function readName(control: HTMLElement): string | null {
  const isField =
    control instanceof HTMLInputElement ||
    control instanceof HTMLSelectElement ||
    control instanceof HTMLTextAreaElement;
  const label = isField ? control.labels?.[0] : undefined;
  return control.getAttribute('aria-label') ?? (label ?? control).textContent;
}

/**
 * Recognises a control that has been drawn again. A transaction goes by its zxid, because its name
 * changes when it is committed.
 */
const identify = (control: HTMLElement): string =>
  [
    control.getAttribute('role') ?? control.tagName,
    control.dataset['zxid'] ?? readName(control),
    control.closest<HTMLElement>('[data-sid]')?.dataset['sid'],
  ].join();

export function describePlace(control: HTMLElement): Place {
  const layer = control.closest(LAYERS) ?? document.body;
  const ancestors: Element[] = [];
  for (let at = control.parentElement; at !== null && layer.contains(at); at = at.parentElement)
    ancestors.push(at);
  const controls = listControls(layer);
  return { control, layer, ancestors, controls, identity: identify(control) };
}

/** The content of a closed `details` has boxes, but cannot have the focus. */
export const isUsable = (element: Element): boolean =>
  !element.matches(
    ':disabled, [inert] *, details:not([open]) > :not(summary), details:not([open]) > :not(summary) *',
  ) &&
  element.getClientRects().length > 0 &&
  getComputedStyle(element).visibility === 'visible';

export const isDestructive = (element: Element): boolean => element.matches(DESTRUCTIVE);

const listControls = (scope: Element): HTMLElement[] => [
  ...scope.querySelectorAll<HTMLElement>(CONTROLS),
];

const isTabStop = (control: HTMLElement): boolean => control.tabIndex >= 0 && isUsable(control);

export const findFirstTabStop = (scope: Element): HTMLElement | undefined =>
  listControls(scope).find(isTabStop);

/** Skip links are visible only while they have the focus. */
const isCandidate = (control: HTMLElement): boolean =>
  !isDestructive(control) && !control.matches('.visually-hidden') && isTabStop(control);

function findReplacement({
  control,
  layer,
  ancestors,
  controls,
  identity,
}: Place): HTMLElement | undefined {
  if (isUsable(control)) return control;
  const known = new Set(controls);
  const added = listControls(layer).filter((each) => !known.has(each) && isCandidate(each));
  const beside = added.filter((each) => each.parentElement === ancestors[0]);
  const { nextFocus } = control.dataset;
  const named = nextFocus === undefined ? null : layer.querySelector<HTMLElement>(nextFocus);
  return (
    preferPrimary(beside) ??
    (named !== null && isUsable(named) ? named : undefined) ??
    added.find((each) => identify(each) === identity)
  );
}

const preferPrimary = (controls: readonly HTMLElement[]): HTMLElement | undefined =>
  controls.find((each) => each.matches('.primary')) ?? controls[0];

/**
 * Searches the innermost ancestor that still has any control. Prefers a newly added control, and
 * otherwise takes the nearest.
 */
function findNeighbour({ control, ancestors, controls }: Place): HTMLElement | undefined {
  const indexes = new Map(controls.map((each, index) => [each, index]));
  // The offset breaks ties: of two equally near controls, the later one wins.
  const from = (indexes.get(control) ?? 0) + 0.25;
  const distanceTo = (other: Element): number => Math.abs((indexes.get(other) ?? from) - from);
  for (const ancestor of ancestors) {
    const candidates = ancestor.isConnected ? listControls(ancestor).filter(isCandidate) : [];
    if (candidates.length === 0) continue;
    return (
      preferPrimary(candidates.filter((each) => !indexes.has(each))) ??
      candidates.reduce((best, each) => (distanceTo(each) < distanceTo(best) ? each : best))
    );
  }
  return undefined;
}

/** The panel or dialog that contained the lost control. */
const findRegion = ({ ancestors }: Place): HTMLElement | undefined =>
  ancestors.find((each): each is HTMLElement => each.matches('[tabindex="-1"]') && isUsable(each));

/**
 * Chooses the element that gets the focus. If the control was lost to a click, and was not in a
 * dialog or menu, no other control gets the focus. A presenter's next Space should pause the view,
 * not press a button, and a focused field would open a phone's keyboard.
 */
export function findSuccessor(place: Place, isByPointer: boolean): Successor | null {
  const replacement = findReplacement(place);
  const isSame =
    replacement === place.control ||
    (replacement !== undefined && identify(replacement) === place.identity);
  const wantsControl = !isByPointer || place.layer !== document.body;
  if (replacement !== undefined && (wantsControl || isSame || replacement.tabIndex < 0))
    return { element: replacement, isReplacement: true };
  const element = (wantsControl ? findNeighbour(place) : undefined) ?? findRegion(place);
  return element === undefined ? null : { element, isReplacement: false };
}
