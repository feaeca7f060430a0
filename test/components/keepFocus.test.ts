/** Where the focus goes when its control disappears or is disabled. */

import { afterEach, expect, test } from 'vitest';
import { page, userEvent } from 'vitest/browser';
import { drawn } from './harness/shown.svelte.ts';

const host = document.body.appendChild(document.createElement('main'));
const button = (name: string) => page.getByRole('button', { name, exact: true });

afterEach(() => host.replaceChildren());

/** Shows the markup, and presses its button Go by keyboard. */
async function press(html: string, onclick: (go: HTMLElement) => void): Promise<void> {
  host.innerHTML = html;
  const go = button('Go').element() as HTMLElement;
  go.onclick = () => onclick(go);
  go.focus();
  await userEvent.keyboard('{Enter}');
  await drawn();
}

const focusedText = () =>
  document.activeElement === document.body ? null : document.activeElement?.textContent;
const ROW =
  '<button>Far</button><p><button>Before</button><button>Go</button><button data-destructive>Delete</button></p>';

test('it moves to the control that replaces it', async () => {
  await press(ROW, (go) => (go.outerHTML = '<button>Instead</button>'));
  expect(focusedText()).toBe('Instead');
});

test.each([
  ['removed', (go: HTMLElement) => go.remove()],
  ['disabled', (go: HTMLElement) => go.toggleAttribute('disabled')],
  ['hidden by a style', (go: HTMLElement) => go.style.setProperty('display', 'none')],
  [
    'replaced by something destructive',
    (go: HTMLElement) => (go.outerHTML = '<button class="danger">Wipe</button>'),
  ],
])('it moves to the nearest harmless neighbour of a control that is %s', async (_, change) => {
  await press(ROW, change);
  await expect.poll(focusedText).toBe('Before');
});

test('it returns to a control that was only busy, unless the user has moved on', async () => {
  await press(ROW, (go) => go.toggleAttribute('disabled'));
  button('Go').element().toggleAttribute('disabled');
  await drawn();
  expect(focusedText()).toBe('Go');
  await userEvent.keyboard('{Enter}{Shift}');
  button('Go').element().toggleAttribute('disabled');
  await drawn();
  expect(focusedText()).toBe('Before');
});

test('it stays on an item that is moved in its list', async () => {
  await press(ROW, (go) => go.parentElement?.prepend(go));
  expect(focusedText()).toBe('Go');
});

test('a control that is drawn again elsewhere is known by its name, not by its test id', async () => {
  await press('<p><button data-testid="go">Go</button></p>', () => {
    host.innerHTML = '<p><button data-testid="go">Other</button><button>Go</button></p>';
  });
  expect(focusedText()).toBe('Go');
});

test('a field that is drawn again is known by its label', async () => {
  const html = '<label>Path <input></label><label>Data <input></label>';
  host.innerHTML = html;
  const field = page.getByLabelText('Data');
  await field.click();
  host.innerHTML = html;
  await expect.element(field).toHaveFocus();
});

test('a control can name its successor', async () => {
  const html =
    '<h1 tabindex="-1">Title</h1><button>Back</button><button data-next-focus="h1">Go</button>';
  await press(html, (go) => go.remove());
  expect(focusedText()).toBe('Title');
});

test('after a click it moves to the panel, so that Space presses nothing', async () => {
  host.innerHTML = `<section tabindex="-1">${ROW}</section>`;
  const go = button('Go').element();
  go.addEventListener('click', () => go.remove());
  await button('Go').click();
  expect(document.activeElement?.tagName).toBe('SECTION');
});

test('a focus that was given up on purpose is not brought back', async () => {
  await press(ROW, (go) => go.blur());
  button('Go').element().remove();
  await drawn();
  expect(focusedText()).toBeNull();
});

test('a held Enter does not press the next control', async () => {
  host.innerHTML = ROW;
  let pressCount = 0;
  const go = button('Go').element() as HTMLElement;
  go.onclick = () => go.remove();
  button('Before')
    .element()
    .addEventListener('click', () => pressCount++);
  go.focus();
  await userEvent.keyboard('{Enter>3/}');
  expect([focusedText(), pressCount]).toEqual(['Before', 0]);
});
