/** The accessibility check that all specs share. */

import { AxeBuilder } from '@axe-core/playwright';
import { expect, type Page } from '@playwright/test';

/** Checks the page, or the `part` that a selector names, in both themes. Leaves it in the light one. */
export async function expectAccessible(
  page: Page,
  part?: string,
  view = part ?? 'the page',
): Promise<void> {
  for (const colorScheme of ['dark', 'light'] as const) {
    await page.emulateMedia({ colorScheme });
    await page.evaluate(finishTransitions);
    // The default mode opens another tab for each check, which only pages with frames need.
    const axe = new AxeBuilder({ page }).setLegacyMode().options({ resultTypes: ['violations'] });
    if (part !== undefined) axe.include(part);
    // The themes differ only in colour.
    if (colorScheme === 'dark') axe.withRules(['color-contrast', 'link-in-text-block']);
    const { violations } = await axe.analyze();
    const found = violations.flatMap(({ id, nodes }) => nodes.map(({ html }) => `${id}: ${html}`));
    expect.soft(found, `${view} in the ${colorScheme} theme`).toEqual([]);
  }
}

/** Runs in the page. Contrast must not be measured halfway between the themes. */
function finishTransitions(): void {
  for (const animation of document.getAnimations())
    if (animation instanceof CSSTransition) animation.finish();
}
