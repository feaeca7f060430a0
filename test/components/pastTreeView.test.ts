/** The tree at a past transaction, from a real ZooKeeper log. */

import { expect, onTestFinished, test } from 'vitest';
import { page } from 'vitest/browser';
import { DirectoryState } from '../../src/entries/inspector/directoryState.svelte.ts';
import PastTreeView from '../../src/ui/panels/history/PastTreeView.svelte';
import log from '../golden/tree/log.100000001?url';
import { show } from './harness/shown.svelte.ts';

const row = (name: string) => page.getByRole('treeitem', { name: new RegExp(`^${name}`) });

test('a collapsed znode can be expanded only if it has children', async () => {
  const directory = new DirectoryState(
    () =>
      new Worker(new URL('../../src/entries/inspector/inspectWorker.ts', import.meta.url), {
        type: 'module',
      }),
  );
  onTestFinished(() => directory.close());
  const bytes = new Uint8Array(await (await fetch(log)).arrayBuffer());
  await directory.read(Promise.resolve([{ path: 'log.100000001', bytes }]));
  const { phase } = directory;
  if (phase.kind !== 'open') throw new Error(JSON.stringify(phase));
  const { history, historyReport } = phase;
  show(PastTreeView, {
    tree: directory.tree,
    // A getter, because in development Svelte calls a method on every state value, which a Worker's proxy would forward.
    get history() {
      return history;
    },
    report: historyReport,
    onzxid: () => {},
  });
  await expect.element(row('zookeeper')).toHaveAttribute('aria-expanded', 'false');
  await row('zookeeper').dblClick();
  await expect.element(row('quota')).toBeInTheDocument();
  // A scroll that renders no other rows must not cancel the request for these.
  page.getByRole('tree').element().dispatchEvent(new Event('scroll'));
  await expect.element(row('quota')).not.toHaveAttribute('aria-expanded');
});
