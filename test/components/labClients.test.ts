/** The lab's Data tab: clients send requests, and the table compares the servers' data. */

import { expect, onTestFinished, test, vi } from 'vitest';
import { type Locator, page } from 'vitest/browser';
import { parseRun } from '../../src/extras/lab/runText.ts';
import type { LabState } from '../../src/extras/lab/pages/lab/labState.svelte.ts';
import { ignoreStrayDoubleClicks } from '../../src/ui/base/util/doubleClicks.ts';
import { showLab } from './harness/playedLab.ts';

const clients = page.getByTestId('clients');
const hello = page.getByTestId('server-data').getByRole('row', { name: '/hello' });
const client = (name: string): Locator => clients.getByRole('group', { name });
const lastCommand = (lab: LabState): string | undefined => lab.executedCommands.at(-1)?.command;

/** Shows a run at 500 ms. Commands then play at a tenth of real time. */
async function showRun(...lines: readonly string[]): Promise<LabState> {
  const lab = await showLab();
  const run = parseRun(['tabkeeper run 1', ...lines].join('\n'));
  await lab.open(run, undefined, { position: 500, seenMs: 500 });
  lab.cluster.playhead.slowdown = 10;
  return lab;
}

const THREE = ['ensemble 3 seed=7', '@0 start 1 2 3', '@300 client Alice 1'];

async function send(name: string, label: string): Promise<void> {
  if (['Create', 'Set', 'Read', 'Retry'].includes(label)) {
    return client(name).getByRole('button', { name: label }).click();
  }
  await page.getByRole('button', { name: `More for ${name}` }).click();
  await page.getByRole('menuitem', { name: new RegExp(`^${label}`) }).click();
}

test('a lab with one server can add a client, write, and show the data', async () => {
  await showRun('ensemble 1', '@0 start 1');
  await page.getByTestId('add-client').click();
  await send('Alice', 'Create');
  await expect.element(client('Alice')).toMatchTextContent('create /hello 42: done');
  await expect.element(hello).toMatchTextContent(/^\/hello\s*42$/);
});

test('each request adds a command and shows its effect, and going back undoes it', async () => {
  const lab = await showRun(...THREE);
  const requests = [
    ['Create', 'create Alice /hello 42', /create \/hello 42: done/],
    ['Set', 'set Alice /hello 42', /set \/hello 42: done/],
    ['Sync', 'sync Alice /hello', /sync \/hello: done/],
    ['Read', 'read Alice /hello', /read \/hello: “42”/],
    ['Delete', 'delete Alice /hello', /delete \/hello: done/],
    ['Take the lock', 'create Alice /lock Alice ephemeral', /holds the lock/],
    ['Release the lock', 'delete Alice /lock', /delete \/lock: done/],
    ['Keep writing', 'load Alice /load 5', /set \/load \d/],
    ['Stop writing', 'rest Alice', /^(?!.*keeps writing)/],
    ['Freeze', 'freeze Alice', /frozen/],
    ['Unfreeze', 'thaw Alice', /^(?!.*frozen)/],
  ] as const;
  const before = [];
  for (const [label, command, effect] of requests) {
    before.unshift({ position: lab.position, effect });
    await send('Alice', label);
    await expect.poll(() => lastCommand(lab)).toBe(command);
    await expect.element(client('Alice')).toMatchTextContent(effect);
  }
  for (const { position, effect } of before) {
    lab.show(position);
    await expect.element(client('Alice')).not.toMatchTextContent(effect);
  }
});

test('a client hears that a znode has changed, and can retry a write that got no reply', async () => {
  const lab = await showRun(...THREE, '@310 client Bob 2', '@400 create Alice /hello 42');
  await send('Alice', 'Watch');
  await expect.element(client('Alice')).toMatchTextContent('“42”');
  await send('Bob', 'Set');
  await expect.element(client('Alice')).toMatchTextContent('Watch fired: /hello changed');

  lab.cluster.playhead.pause();
  await lab.execute('set Alice /hello 43');
  await expect.element(client('Alice')).toMatchTextContent('waiting for a reply');
  lab.executeAndPlay('crash 1');
  await expect.element(client('Alice')).toMatchTextContent('no reply, outcome unknown');
  await send('Alice', 'Retry');
  await expect.poll(() => lastCommand(lab)).toBe('set Alice /hello 43');
});

test('the table marks the server that lacks a znode, at any moment', async () => {
  const lab = await showRun(
    ...THREE,
    '@400 hold 3 > 2',
    '@410 create Alice /hello 42',
    '@450 release 3 > 2',
    '@490 crash 1',
  );
  await expect.element(hello).toMatchTextContent(/\/hello\s*down\s*42\s*42/);
  lab.show(440);
  await expect.element(hello).toMatchTextContent(/\/hello\s*42\s*none\s*42/);
  await expect.element(hello.getByRole('cell', { name: 'none' })).toHaveClass('minority');
  await expect.element(page.getByText('1 znode differs')).toBeVisible();
  lab.show(480);
  await expect.element(hello).toMatchTextContent(/\/hello\s*42\s*42\s*42/);
  await expect.element(hello).not.toHaveClass('differs');
  lab.show(405);
  await expect.element(hello).not.toBeInTheDocument();
});

test('a double click adds one client, sends one request and injects one fault', async () => {
  onTestFinished(ignoreStrayDoubleClicks());
  const lab = await showRun(...THREE);
  const execute = vi.spyOn(lab, 'executeAndPlay').mockImplementation(() => {});
  const buttons = [
    page.getByTestId('add-client'),
    client('Alice').getByRole('button', { name: 'Create' }),
    page.getByTestId('crash-leader'),
  ];
  for (const button of buttons) await button.dblClick();
  expect(execute.mock.calls.map(([line]) => line.split(' ')[0])).toEqual([
    'client',
    'create',
    'crash',
  ]);
});
