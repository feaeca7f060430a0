/** Checks that a page's task and its next action are in view on the smallest screens. */

import { expect, type Page } from '@playwright/test';
import { saveScreenshot, SETTLE_MS } from './screens.ts';

/** What a browser leaves of each screen. A laptop at 200 % is like the last. */
export const PHONES = {
  usual: { width: 375, height: 630 },
  small: { width: 320, height: 568 },
  sideways: { width: 667, height: 331 },
} as const;

export interface InView {
  /** Selectors. One match of each must be wholly in view. */
  readonly whole: readonly string[];
  /** The same, but three lines of it are enough. */
  readonly start?: readonly string[];
}

/** Reports every problem and lets the test continue, so that one run lists them all. */
export async function checkPhone(page: Page, name: string, inView: InView): Promise<void> {
  const message = `${name}-${page.viewportSize()?.width}`;
  await expect
    .configure({ soft: true })
    .poll(() => page.evaluate(findPhoneProblems, inView), { message, timeout: SETTLE_MS })
    .toEqual([]);
  await saveScreenshot(page, message, 'allow');
}

export async function checkPhones(page: Page, name: string, inView: InView): Promise<void> {
  for (const viewport of Object.values(PHONES)) {
    await page.setViewportSize(viewport);
    await checkPhone(page, name, inView);
  }
}

/** Runs in the page. */
async function findPhoneProblems({ whole, start = [] }: InView): Promise<string[]> {
  const THREE_LINES_PX = 56;
  const TOLERANCE_PX = 2;
  for (let frame = 0; frame < 2; frame++) await new Promise(requestAnimationFrame);

  function measureVisibleHeight(element: Element): number {
    const box = element.getBoundingClientRect();
    if (box.width === 0 || box.left < -TOLERANCE_PX || box.right > innerWidth + TOLERANCE_PX)
      return 0;
    let [top, bottom] = [Math.max(0, box.top), Math.min(innerHeight, box.bottom)];
    for (let parent = element.parentElement; parent !== null; parent = parent.parentElement) {
      const { overflowY, display } = getComputedStyle(parent);
      if (overflowY === 'visible' || display === 'contents') continue;
      const clip = parent.getBoundingClientRect();
      [top, bottom] = [Math.max(top, clip.top), Math.min(bottom, clip.bottom)];
    }
    return bottom - top;
  }

  const isInView = (selector: string, enoughPx: number): boolean =>
    [...document.querySelectorAll(selector)].some((each) => {
      const { height } = each.getBoundingClientRect();
      return height > 0 && measureVisibleHeight(each) >= Math.min(height, enoughPx) - TOLERANCE_PX;
    });
  const lowAreas = [...document.querySelectorAll('body *')].filter(
    (each) =>
      each.clientHeight > 1 &&
      each.clientHeight < THREE_LINES_PX &&
      each.scrollHeight > each.clientHeight + TOLERANCE_PX &&
      /auto|scroll/.test(getComputedStyle(each).overflowY),
  );
  const html = document.documentElement;
  return [
    ...whole
      .filter((each) => !isInView(each, Infinity))
      .map((each) => `${each} is not wholly in view`),
    ...start
      .filter((each) => !isInView(each, THREE_LINES_PX))
      .map((each) => `${each} is not in view`),
    ...lowAreas.map(
      ({ className, clientHeight }) => `"${className}" scrolls in ${clientHeight} px`,
    ),
    ...(html.scrollWidth > html.clientWidth ? ['the page is wider than the screen'] : []),
  ];
}
