/** Presses every control that the keyboard can reach, in a seeded order, and reports where that loses the focus. */

import { expect, type Page } from '@playwright/test';

const SEED = Number(process.env['TEST_SEED'] ?? 1);
const FOCUS_MS = 5_000;
/** Bounds a walk on a page that keeps making new controls. */
const MAX_PRESS_COUNT = 800;
/** They would end the page, or open the room server to other computers. */
const SKIPPED =
  /^(Reload|Try again|Share |Use this address|Open as a new room|Continue in a new room|Open in (the )?[lL]ab|Open a room|Room$)/;
/** Judged by the label, so that a button that lacks `data-destructive` is noticed. */
const DESTRUCTIVE =
  /^(Delete|Crash|Cut|Break|Wipe|Remove|Discard|Undo|Stop sharing|Start again|Clear my|Partition$)/;

interface Control {
  readonly index: number;
  readonly name: string;
  /** Equal for controls that differ only in a number, of which one is enough. */
  readonly kind: string;
  readonly key: 'Enter' | 'Space';
}

interface Layer {
  /** The id of the menu or dialog. Null for the page. */
  readonly layer: string | null;
  readonly controls: readonly Control[];
}

declare global {
  var walkedControls: HTMLElement[];
}

/** Runs in the page. Lists the controls of the topmost menu or dialog, or else of the page. */
function listControls(): Layer {
  const overlay = [...document.querySelectorAll('[role=menu], [role=dialog]:not(main *)')].at(-1);
  const selector =
    'a[href], button, summary, input:is([type=checkbox], [type=radio]), [role^=menuitem]';
  const leavesPage = (each: Element): boolean =>
    each instanceof HTMLAnchorElement &&
    (each.target === '_blank' ||
      each.pathname !== location.pathname ||
      each.hash === '' ||
      /room=|#new/.test(each.hash));
  globalThis.walkedControls = [
    ...(overlay ?? document.body).querySelectorAll<HTMLElement>(selector),
  ].filter(
    (each) =>
      (each.tabIndex >= 0 || each.matches('[role^=menuitem], [role=tab]')) &&
      !each.matches(':disabled, [aria-disabled=true]') &&
      each.checkVisibility({ visibilityProperty: true }) &&
      !leavesPage(each),
  );
  const controls = walkedControls.map((each, index): Control => {
    const label = each.closest('label') ?? each;
    const name = (each.ariaLabel ?? label.textContent).replaceAll(/\s+/g, ' ').trim();
    // The links of one part of the page, or the entries of a list, are one kind of control.
    const list = each.matches('a:not([data-testid]), .pick, [data-zxid]')
      ? `${each.tagName} in ${each.closest('nav, article, section, [role]:not(a)')?.tagName}`
      : null;
    const kind = (list ?? each.dataset['testid'] ?? name).replaceAll(/\d+/g, '#');
    return { index, name, kind, key: each instanceof HTMLInputElement ? 'Space' : 'Enter' };
  });
  return { layer: overlay?.id ?? null, controls };
}

/** Runs in the page. Null while the focus is on the body, or on something that the user cannot use. */
async function readFocus(): Promise<{ name: string; isMoved: boolean } | null> {
  for (let frame = 0; frame < 3; frame++) await new Promise(requestAnimationFrame);
  const focused = document.activeElement;
  if (
    focused === null ||
    focused.matches('body, :disabled, [aria-busy=true]') ||
    !focused.checkVisibility()
  )
    return null;
  return {
    name: focused.matches('button') ? (focused.ariaLabel ?? focused.textContent).trim() : '',
    isMoved: !focused.hasAttribute('data-walked'),
  };
}

/** Waits until something has the focus. It must be harmless, unless the walk itself has put the focus there before. */
export async function expectFocusKept(page: Page, after: string): Promise<void> {
  const soft = expect.configure({ soft: true });
  await soft
    .poll(() => page.evaluate(readFocus), {
      message: `the focus after ${after}`,
      timeout: FOCUS_MS,
    })
    .not.toBeNull();
  const focus = await page.evaluate(readFocus);
  if (focus?.isMoved === true)
    soft(focus.name, `the focus after ${after}`).not.toMatch(DESTRUCTIVE);
}

interface WalkOptions {
  /** Matches more names of controls that would end the page. */
  readonly leaves?: RegExp;
  /** Opens the page afresh. Without it, the walk misses the controls that an earlier press has taken away. */
  readonly open?: () => Promise<void>;
}

/** Resolves with the names of the controls that it has pressed. */
export async function walkByKeyboard(
  page: Page,
  { leaves = SKIPPED, open }: WalkOptions = {},
): Promise<string[]> {
  // With a listener, Playwright keeps the file picker from opening.
  page.on('filechooser', () => {});
  const done = new Set<string>();
  const pressed: string[] = [];
  /** The controls that have opened the menus and dialogs that are open now. */
  let openers: { readonly id: string; readonly layer: string | null }[] = [];
  let openedCount = 0;
  let state = SEED;
  await open?.();
  while (pressed.length < MAX_PRESS_COUNT) {
    const { layer, controls } = await page.evaluate(listControls);
    const depth = openers.findIndex((opener) => opener.layer === layer);
    if (depth >= 0) openers = openers.slice(0, depth);
    const idOf = ({ kind }: Control): string =>
      `${layer === null ? '' : openers.at(-1)?.id}>${kind}`;
    const left = controls.filter(
      (each) => !done.has(idOf(each)) && !SKIPPED.test(each.name) && !leaves.test(each.name),
    );
    state = (state * 48_271) % 2_147_483_647;
    const next = left[state % left.length];
    if (next === undefined && layer !== null) {
      await page.keyboard.press('Escape');
      await expectFocusKept(page, `Escape, after “${pressed.at(-1)}”`);
      pressed.push('Escape');
    } else if (next === undefined) {
      if (open === undefined || openedCount === pressed.length) break;
      openedCount = pressed.length;
      await open();
    } else {
      const id = idOf(next);
      done.add(id);
      // An entry closes its menu, which is opened again for the others.
      if (left.length > 1) for (const opener of openers) done.delete(opener.id);
      if (!(await page.evaluate(focusControl, next.index))) continue;
      openers.push({ id, layer });
      const after = `“${next.name}” (${id}, seed ${SEED})`;
      await page.keyboard.press(next.key);
      await expectFocusKept(page, after).catch((cause: unknown) => {
        throw new Error(`${after} has ended the page.`, { cause });
      });
      pressed.push(next.name);
    }
  }
  expect(pressed.length, 'the walk has reached every control').toBeLessThan(MAX_PRESS_COUNT);
  return pressed;
}

/** Runs in the page. False if the control has gone since it was listed. */
function focusControl(index: number): boolean {
  const control = walkedControls[index];
  control?.setAttribute('data-walked', '');
  control?.focus();
  return document.activeElement === control;
}
