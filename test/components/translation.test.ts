/** Text stays up to date while a browser translates the page. */

import { expect, onTestFinished, test } from 'vitest';
import type { ServerState } from '../../src/core/wire/serverStates.ts';
import RoleBadge from '../../src/ui/base/design/RoleBadge.svelte';
import { keepTranslatedTextLive } from '../../src/ui/base/shell/translation.ts';
import { show } from './harness/shown.svelte.ts';

const font = (text: string) => Object.assign(document.createElement('font'), { textContent: text });

const TRANSLATORS = {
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
  expect(host.textContent.trim()).toBe('Looking');
});
