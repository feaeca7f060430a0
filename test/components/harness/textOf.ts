/** All the text that an element shows, without blank lines. */
export const textOf = (element: Element): string =>
  (element as HTMLElement).innerText.replaceAll(/\s*\n\s*/g, '\n').trim();
