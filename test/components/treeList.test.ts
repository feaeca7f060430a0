/**
 * The virtualised tree list: only visible rows exist, however large the tree, and the standard tree
 * keys work.
 */

import { describe, expect, test } from 'vitest';
import { page, userEvent } from 'vitest/browser';
import TreeList from '../../src/ui/views/znodes/TreeList.svelte';
import { type ShownTree, TreeRows } from '../../src/ui/views/znodes/treeRows.ts';
import { drawn, show } from './harness/shown.svelte.ts';
import { WalkedTree } from './harness/walkedTree.svelte.ts';

const MANY = 300_000;

const rows = (): HTMLElement[] => [...document.querySelectorAll<HTMLElement>('[role=treeitem]')];
const list = (): HTMLElement => page.getByRole('tree').element() as HTMLElement;

function showTree(tree: ShownTree): void {
  const { host } = show(TreeList, { tree });
  host.style.cssText = 'display: flex; flex-direction: column; height: 28rem';
}

/** The active row, which must be rendered and visible. */
function activeRow(): HTMLElement {
  const id = list().getAttribute('aria-activedescendant') ?? '';
  const row = document.getElementById(id);
  if (row === null) throw new Error(`${id} is not rendered`);
  const inside = row.getBoundingClientRect();
  const around = list().getBoundingClientRect();
  expect(inside.top).toBeGreaterThanOrEqual(around.top - 1);
  expect(inside.bottom).toBeLessThanOrEqual(around.bottom + 1);
  return row;
}

describe('a znode with 300,000 children', () => {
  const children = Array.from({ length: MANY }, (_, at) => `n-${String(at).padStart(6, '0')}`);

  test('renders a few dozen rows, and reports the total', async () => {
    showTree(new WalkedTree(new Map([['/', children]]), ['/']));
    await drawn();
    expect(rows().length).toBeLessThan(60);
    const second = rows()[1];
    expect(second?.getAttribute('aria-setsize')).toBe(String(MANY));
    expect(second?.getAttribute('aria-posinset')).toBe('1');
    expect(second?.getAttribute('aria-level')).toBe('2');
    expect(list().scrollHeight).toBeGreaterThan(MANY * 20);
  });

  test('draws the rows that the user scrolls to', async () => {
    showTree(new WalkedTree(new Map([['/', children]]), ['/']));
    list().scrollTop = list().scrollHeight / 2;
    await expect
      .poll(() => rows().some(({ dataset }) => /n-1[45]\d{4}/.test(dataset['path'] ?? '')))
      .toBe(true);
    expect(rows().length).toBeLessThan(60);
  });

  test('can be navigated end to end with the keyboard, and keeps the active row visible', async () => {
    const tree = new WalkedTree(new Map([['/', children]]), ['/']);
    showTree(tree);
    list().focus();
    await userEvent.keyboard('{End}');
    await expect.poll(() => activeRow().dataset['path']).toBe('/n-299999');
    await userEvent.keyboard('{ArrowUp}');
    await expect.poll(() => activeRow().dataset['path']).toBe('/n-299998');
    await userEvent.keyboard('{PageUp}');
    await expect.poll(() => tree.selectedPath < '/n-299998').toBe(true);
    await expect.poll(() => activeRow().dataset['path']).toBe(tree.selectedPath);
    await userEvent.keyboard('{Home}{ArrowDown}');
    await expect.poll(() => activeRow().dataset['path']).toBe('/n-000000');
  });
});

test('the keyboard works after a click, even when the clicked row is scrolled out of view', async () => {
  const children = Array.from({ length: 1_000 }, (_, at) => `n-${String(at).padStart(3, '0')}`);
  const tree = new WalkedTree(new Map([['/', children]]), ['/']);
  showTree(tree);
  await page.getByRole('treeitem', { name: 'n-002' }).click();
  expect(document.activeElement).toBe(list());
  await userEvent.keyboard('{End}');
  await expect.poll(() => activeRow().dataset['path']).toBe('/n-999');
  await userEvent.keyboard('{ArrowUp}');
  await expect.poll(() => activeRow().dataset['path']).toBe('/n-998');
  activeRow().querySelector('button')?.focus();
  expect(document.activeElement).toBe(list());
});

test('a held arrow key keeps moving the selection', async () => {
  showTree(new WalkedTree(new Map([['/', ['a', 'b', 'c', 'd']]]), ['/']));
  await page.getByRole('treeitem', { name: 'a', exact: true }).click();
  await userEvent.keyboard('{ArrowDown>3/}');
  await expect.poll(() => activeRow().dataset['path']).toBe('/d');
});

test('the selected row stays in view when the list gets shorter', async () => {
  const children = Array.from({ length: 100 }, (_, at) => `n-${String(at).padStart(2, '0')}`);
  showTree(new WalkedTree(new Map([['/', children]]), ['/']));
  await page.getByRole('treeitem', { name: 'n-11' }).click();
  list().style.maxHeight = '8rem';
  await expect.poll(() => activeRow().dataset['path']).toBe('/n-11');
});

describe('a tree of a few znodes', () => {
  const few = new Map([
    ['/', ['app', 'zookeeper']],
    ['/app', ['one', 'two']],
  ]);

  test('expands and collapses with the arrow keys, which otherwise go to the parent or the first child', async () => {
    const tree = new WalkedTree(few, ['/']);
    showTree(tree);
    list().focus();
    const press = async (key: string): Promise<string> => {
      await userEvent.keyboard(`{${key}}`);
      return tree.selectedPath;
    };
    expect(await press('ArrowRight')).toBe('/app');
    expect(rows()).toHaveLength(3);
    expect(await press('ArrowRight')).toBe('/app');
    await expect.poll(() => rows().length).toBe(5);
    expect(await press('ArrowRight')).toBe('/app/one');
    expect(await press('ArrowLeft')).toBe('/app');
    expect(await press('ArrowLeft')).toBe('/app');
    await expect.poll(() => rows().length).toBe(3);
    expect(activeRow().getAttribute('aria-expanded')).toBe('false');
    expect(await press('Enter')).toBe('/app');
    await expect.poll(() => activeRow().getAttribute('aria-expanded')).toBe('true');
  });

  test('is a single Tab stop', () => {
    showTree(new WalkedTree(few, ['/', '/app']));
    const stops = [...document.querySelectorAll<HTMLElement>('main *')].filter(
      ({ tabIndex }) => tabIndex >= 0,
    );
    expect(stops).toEqual([list()]);
  });

  test('selects a znode on click, and expands it on a click on the marker before its name', async () => {
    const tree = new WalkedTree(few, ['/']);
    showTree(tree);
    await page.getByRole('treeitem', { name: 'zookeeper' }).click();
    expect(tree.selectedPath).toBe('/zookeeper');
    const app = page.getByRole('treeitem', { name: 'app' }).element();
    app.querySelector('button')?.click();
    await expect.poll(() => rows().length).toBe(5);
    expect(tree.selectedPath).toBe('/zookeeper');
  });
});

test('an empty list causes no error', async () => {
  showTree(new WalkedTree(new Map(), []));
  await drawn();
  expect(rows()).toHaveLength(1);
  expect(new TreeRows(new Map(), new Set()).length).toBe(1);
});
