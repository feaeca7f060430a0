/** A double click is one action, but quick clicks on an unchanged control all count. */

import { createRawSnippet } from 'svelte';
import { beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { page, userEvent } from 'vitest/browser';
import Dialog from '../../src/ui/base/design/Dialog.svelte';
import { ignoreStrayDoubleClicks } from '../../src/ui/base/util/doubleClicks.ts';
import { show } from './harness/shown.svelte.ts';

beforeEach(ignoreStrayDoubleClicks);

/** Shows one control, and reports each click that reaches it or its successor. */
function showControl(html: string, react: (host: HTMLElement) => void = () => {}) {
  const host = document.createElement('div');
  host.innerHTML = html;
  const onclick = vi.fn((event: Event) => {
    if (event.target instanceof HTMLAnchorElement) event.preventDefault();
    react(host);
  });
  host.addEventListener('click', onclick);
  document.body.append(host);
  onTestFinished(() => host.remove());
  return { onclick, control: page.getByTestId('control') };
}

const BUTTON = '<button data-testid="control" style="width: 9rem">End</button>';
const replace = (host: HTMLElement): void => void (host.innerHTML = BUTTON);
const relabel = (host: HTMLElement): void => host.firstElementChild?.append('!');

test.each([
  ['another button has taken its place', replace],
  ['its label has changed', relabel],
])('the second click is ignored if %s, but not a separate click or a key', async (_, react) => {
  const { onclick, control } = showControl(BUTTON, react);
  await control.dblClick();
  expect(onclick).toHaveBeenCalledTimes(1);
  await control.click();
  await control.click();
  (control.element() as HTMLElement).focus();
  await userEvent.keyboard('{Enter}');
  expect(onclick).toHaveBeenCalledTimes(4);
});

test('quick clicks on an unchanged button all count', async () => {
  const { onclick, control } = showControl(BUTTON);
  await control.tripleClick();
  expect(onclick).toHaveBeenCalledTimes(3);
});

test('quick clicks on a checkbox’s label all count', async () => {
  const { control } = showControl(
    '<label><input type="checkbox"><span data-testid="control">Both</span></label>',
  );
  await control.dblClick();
  expect(page.getByRole('checkbox').element()).not.toBeChecked();
});

test('a link that opens a tab ignores the second click', async () => {
  const { onclick, control } = showControl(
    '<a data-testid="control" href="about:blank" target="_blank">Reopen</a>',
  );
  await control.dblClick();
  expect(onclick).toHaveBeenCalledTimes(1);
});

test('a button with data-single-click ignores the second click', async () => {
  const { onclick, control } = showControl(BUTTON.replace('>', ' data-single-click>'));
  await control.dblClick();
  expect(onclick).toHaveBeenCalledTimes(1);
});

test('a dialog that the first click has opened stays open, until a separate click beside it', async () => {
  const onclose = vi.fn();
  const children = createRawSnippet(() => ({ render: () => '<p>Text</p>' }));
  const { control } = showControl(BUTTON, () =>
    show(Dialog, { title: 'Invite', onclose, children }),
  );
  await control.dblClick({ delay: 100 });
  await expect.element(page.getByRole('dialog')).toBeVisible();
  expect(onclose).not.toHaveBeenCalled();
  await control.click({ force: true });
  await expect.poll(() => onclose).toHaveBeenCalledOnce();
});
