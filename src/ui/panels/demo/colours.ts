/** The demo's colours. White text is readable on each, and none is the red of a fault. */

export const COLOURS: ReadonlyMap<string, string> = new Map([
  ['purple', '#7445cc'],
  ['teal', '#0d7377'],
  ['blue', '#2562d0'],
  ['green', '#47761a'],
]);

/** Any client may write to the znode, so text that is not a known colour is drawn grey. */
export const toCssColour = (colour: string | null | undefined): string =>
  COLOURS.get(colour ?? '') ?? '#5d616b';
