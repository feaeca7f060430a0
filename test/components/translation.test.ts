/** Text stays up to date while a browser translates the page. */

import { expect, onTestFinished, test } from 'vitest';
import type { ServerState } from '../../src/core/wire/serverStates.ts';
import RoleBadge from '../../src/ui/base/design/RoleBadge.svelte';
import { keepTranslatedTextLive } from '../../src/ui/base/shell/translation.ts';
import Sentence from './harness/Sentence.svelte';
import { show } from './harness/shown.svelte.ts';

const font = (text: string) => Object.assign(document.createElement('font'), { textContent: text });

/** Like WebKit's `TextManipulationController`: removes every node, and inserts the elements again with new text nodes. */
function rebuild(element: Element): void {
  const nodes = [...element.childNodes];
  for (const node of [...nodes].reverse()) node.remove();
  for (const node of nodes) {
    if (node instanceof Element) rebuild(element.appendChild(node));
    else if (node instanceof Text && node.data !== '') element.append(node.data.toUpperCase());
  }
}

const TRANSLATORS = {
  'removes the text node and inserts a plain one': (node: Text) => {
    const { parentNode, nextSibling } = node;
    node.remove();
    parentNode?.insertBefore(new Text(node.data.toUpperCase()), nextSibling);
  },
  'replaces the text node': (node: Text) => node.replaceWith(font(node.data.toUpperCase())),
  'inserts its translation and then removes the text node': (node: Text) => {
    node.before(font(node.data.slice(0, 3).toUpperCase()));
    node.before(font(node.data.slice(3).toUpperCase()));
    node.remove();
  },
};

async function translate(host: HTMLElement, translator: (node: Text) => void): Promise<void> {
  const walker = document.createTreeWalker(host, NodeFilter.SHOW_TEXT);
  const nodes: Text[] = [];
  while (walker.nextNode()) nodes.push(walker.currentNode as Text);
  for (const node of nodes) if (node.data.trim() !== '') translator(node);
  await Promise.resolve();
}

test.each(Object.entries(TRANSLATORS))(
  'a role that changes is shown when the translator %s',
  async (_, translator) => {
    const { host, change } = show<{ state: ServerState | null }>(RoleBadge, { state: 'LEADING' });
    onTestFinished(keepTranslatedTextLive(host));
    await translate(host, translator);
    expect(host.textContent.trim()).toBe('LEADER');
    change({ state: 'LOOKING' });
    await expect.poll(() => host.textContent.trim()).toBe('Looking');
    await translate(host, translator);
    expect(host.textContent.trim()).toBe('LOOKING');
    change({ state: 'FOLLOWING' });
    await expect.poll(() => host.textContent.trim()).toBe('Follower');
  },
);

test.each([0, 1, 2])(
  'paragraphs that are rebuilt %i times before each change stay current',
  async (count) => {
    const { host, change } = show<{ leader: number | null; names: readonly string[] }>(Sentence, {
      leader: 2,
      names: ['a'],
    });
    onTestFinished(keepTranslatedTextLive(host));
    const read = () => host.textContent.replaceAll(/\s/g, '');
    for (const [leader, names] of [
      [3, ['a']],
      [null, ['a', 'b']],
      [1, ['b', 'a']],
      [1, ['c']],
      [null, []],
      [2, ['a']],
    ] as const) {
      for (let done = 0; done < count; done++) {
        const translated = read().toUpperCase();
        for (const paragraph of host.querySelectorAll('p')) rebuild(paragraph);
        await Promise.resolve();
        expect(read()).toBe(translated);
      }
      change({ leader, names });
      await Promise.resolve();
      const list = names.map((name) => `${name};`).join('');
      expect(read().toLowerCase()).toBe(
        leader === null
          ? `nobodyleads.${list}state:down.wait.`
          : `server${leader}leadsnow.${list}state:.go.`,
      );
    }
  },
);

test('text that is removed takes its translation with it', async () => {
  const host = document.body.appendChild(document.createElement('p'));
  onTestFinished(() => host.remove());
  const text = host.appendChild(new Text('gone'));
  onTestFinished(keepTranslatedTextLive(host));
  await translate(host, TRANSLATORS['replaces the text node']);
  text.remove();
  await expect.poll(() => host.textContent).toBe('');
});

test('text is shown once, and stays live, after the browser restores the original page', async () => {
  const { host, change } = show<{ state: ServerState | null }>(RoleBadge, { state: 'LEADING' });
  onTestFinished(keepTranslatedTextLive(host));
  await translate(host, TRANSLATORS['replaces the text node']);
  host.querySelector('font')?.replaceWith('Leader');
  await Promise.resolve();
  expect(host.textContent.trim()).toBe('Leader');
  change({ state: 'LOOKING' });
  await Promise.resolve();
  expect(host.textContent.trim()).toBe('Looking');
});
