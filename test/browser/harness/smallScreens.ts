/** Checks that the headline and the diagram are whole on the screens that a talk really uses. */

import { expect, type Page } from '@playwright/test';
import { applySize, listProblems, saveScreenshot, SETTLE_MS } from './screens.ts';

/** What a browser leaves of each screen. The laptop is last, so that a test continues there. */
export const SMALL_SCREENS = {
  phone: { width: 375, height: 630 },
  third: { width: 500, height: 650 },
  half: { width: 640, height: 900 },
  zoomed: { width: 911, height: 433 },
  projector: { width: 1366, height: 650 },
  laptop: { width: 1366, height: 650 },
} as const;

export type SmallScreen = keyof typeof SMALL_SCREENS;

export async function useScreen(page: Page, screen: SmallScreen): Promise<void> {
  // A tab behind another draws once a second, and each size takes several frames.
  await page.bringToFront();
  await page.setViewportSize(SMALL_SCREENS[screen]);
  await page.evaluate(applySize, screen === 'projector' ? 'projector' : 'desk');
}

export interface Moment {
  readonly name: string;
  readonly voterCount: number;
  /** The test ids of what else must be in view. */
  readonly alsoInView?: readonly string[];
}

/** Reports every problem and lets the test continue, so that one run lists them all. */
export async function checkMoment(
  page: Page,
  moment: Moment,
  screens = Object.keys(SMALL_SCREENS) as readonly SmallScreen[],
): Promise<void> {
  const list = async (): Promise<string[]> => [
    ...(await listProblems(page, false)),
    ...(await page.evaluate(findHiddenParts, moment)),
  ];
  for (const screen of screens) {
    await useScreen(page, screen);
    const message = `${moment.voterCount}-${moment.name}-${screen}`;
    await expect.configure({ soft: true }).poll(list, { message, timeout: SETTLE_MS }).toEqual([]);
    await saveScreenshot(page, message, 'allow');
  }
}

/** Checks each headline on the page's present screen, for something that passes too quickly to try them all. */
export async function checkUntil(
  page: Page,
  moment: Moment,
  screen: SmallScreen,
  end: Promise<unknown>,
): Promise<void> {
  const ended = end.then(() => true);
  for (let count = 1; ; count++) {
    const changed = page.waitForFunction(
      (before) => document.querySelector('[data-testid=why-now]')?.textContent !== before,
      await page.getByTestId('why-now').textContent(),
    );
    if (await Promise.race([ended, changed.then(() => false)])) return;
    await checkMoment(page, { ...moment, name: `${moment.name}-${count}` }, [screen]);
  }
}

/** Runs in the page. */
function findHiddenParts({ voterCount, alsoInView = [] }: Moment): string[] {
  /** Clears a rounded corner. */
  const INSET_PX = 5;
  const cards = Array.from(
    { length: voterCount },
    (_, index) => `[data-testid=member][data-sid="${index + 1}"]`,
  );
  const isReplay = document.querySelector('[data-testid=replay]') !== null;
  return [...cards, ...['why-now', ...alsoInView].map((id) => `[data-testid=${id}]`)].flatMap(
    (selector) => {
      const element = document.querySelector<HTMLElement>(selector);
      if (!element?.checkVisibility()) return `${selector} is missing`;
      const isInView = [...element.getClientRects()]
        .filter(({ width }) => width > 2 * INSET_PX)
        .every(
          ({ left, right, top, bottom }) =>
            document
              .elementsFromPoint(left + INSET_PX, top + INSET_PX)
              .some((hit) => element.contains(hit)) &&
            document
              .elementsFromPoint(right - INSET_PX, bottom - INSET_PX)
              .some((hit) => element.contains(hit)),
        );
      if (!isInView) return `${selector} is not in view`;
      if (!cards.includes(selector) || element.dataset['state'] === 'ABSENT' || isReplay) return [];
      const shown = element.cloneNode(true) as HTMLElement;
      for (const hidden of shown.querySelectorAll('.visually-hidden')) hidden.remove();
      return /(Leader|Follower|Looking).*epoch \d/s.test(shown.textContent)
        ? []
        : `${selector} lacks its role or epoch: ${shown.textContent}`;
    },
  );
}
