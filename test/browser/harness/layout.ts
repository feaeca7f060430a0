/** Finds text that overlaps other text or is cut off, and sideways scrolling. */

/** Runs in the page, so it must not use anything from outside its body. Checks only the top dialog or menu, if one is open. */
export function findLayoutProblems(): string[] {
  const TOLERANCE_PX = 1.5;
  /** A line box is taller than its letters, so adjacent lines may touch. */
  const LINE_INSET = 0.2;
  const problems = new Set<string>();
  const html = document.documentElement;
  if (html.scrollWidth > html.clientWidth) problems.add('the page scrolls sideways');

  type Box = { left: number; right: number; top: number; bottom: number };
  const intersect = (a: Box, b: Box): Box => ({
    left: Math.max(a.left, b.left),
    right: Math.min(a.right, b.right),
    top: Math.max(a.top, b.top),
    bottom: Math.min(a.bottom, b.bottom),
  });
  const isEmpty = (box: Box): boolean =>
    box.right - box.left <= TOLERANCE_PX || box.bottom - box.top <= TOLERANCE_PX;

  /** The part of a line that is on screen. Reports it if the rest cannot be scrolled into view. */
  function visiblePart(line: Box, element: Element, text: string): Box {
    let box = line;
    // Data may end in an ellipsis. A sentence may not.
    const mayTruncate = element.closest('.truncate, [translate=no]') !== null;
    for (let parent: Element | null = element; parent !== null; parent = parent.parentElement) {
      const { overflowX, overflowY, position, display } = getComputedStyle(parent);
      if (overflowX !== 'visible' && display !== 'inline' && display !== 'contents') {
        const inside = intersect(box, parent.getBoundingClientRect());
        const isCutX = inside.left - box.left + box.right - inside.right > TOLERANCE_PX;
        const isCutY = inside.top - box.top + box.bottom - inside.bottom > TOLERANCE_PX;
        const isFixed = (overflow: string): boolean => overflow === 'hidden' || overflow === 'clip';
        if ((isCutX && isFixed(overflowX) && !mayTruncate) || (isCutY && isFixed(overflowY)))
          problems.add(`"${text}" is cut off`);
        box = inside;
        if (isEmpty(box)) break;
      }
      if (position !== 'fixed') continue;
      // Scrolling does not move a fixed element into the window.
      const beyond = Math.max(
        -box.left,
        -box.top,
        box.right - innerWidth,
        box.bottom - innerHeight,
      );
      if (beyond > TOLERANCE_PX) problems.add(`"${text}" is cut off`);
      break;
    }
    return box;
  }

  const root = [...document.querySelectorAll('[role=dialog], [role=menu]')].at(-1) ?? document.body;
  const labels: { box: Box; text: string; node: Node }[] = [];
  const walker = document.createTreeWalker(root, NodeFilter.SHOW_TEXT);
  for (let node = walker.nextNode(); node !== null; node = walker.nextNode()) {
    const text = node.textContent?.trim().slice(0, 50) ?? '';
    const element = node.parentElement;
    if (text === '' || element === null) continue;
    if (!element.checkVisibility({ visibilityProperty: true, opacityProperty: true })) continue;
    // Messages move across each other. The layout's unit tests keep them off the servers.
    if (element.closest('.visually-hidden, textarea, [data-testid=message]') !== null) continue;
    const range = new Range();
    range.selectNodeContents(node);
    for (const { left, right, top, bottom, height } of range.getClientRects()) {
      const inset = height * LINE_INSET;
      const line = { left, right, top: top + inset, bottom: bottom - inset };
      if (isEmpty(line)) continue;
      const box = visiblePart(line, element, text);
      if (!isEmpty(box)) labels.push({ box, text, node });
    }
  }
  for (const [index, a] of labels.entries()) {
    for (const b of labels.slice(index + 1)) {
      if (a.node !== b.node && !isEmpty(intersect(a.box, b.box)))
        problems.add(`"${a.text}" overlaps "${b.text}"`);
    }
  }
  return [...problems];
}
