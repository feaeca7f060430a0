/** The console input: Tab completion, history and command output. */

import { expect, onTestFinished, test } from 'vitest';
import { page, userEvent } from 'vitest/browser';
import { Op, type ZooKeeper } from '../../src/client/zooKeeper.ts';
import { ignoreComposingKeys } from '../../src/ui/base/util/composing.ts';
import ConsolePanel from '../../src/ui/panels/console/ConsolePanel.svelte';
import type { ConsoleServer } from '../../src/ui/panels/console/roomConsole.ts';
import { epoch, sid, zxid } from '../../src/core/wire/ids.ts';
import { show } from './harness/shown.svelte.ts';
import { liveServer } from './harness/simulated.ts';

const line = page.getByTestId('console-line');
const output = page.getByTestId('console-output');

/** Shows a console for a real server named `tab-1`. Returns a second client of that server. */
async function showConsole(): Promise<ZooKeeper> {
  const { world, address, client } = await liveServer();
  showConsoleIn(world, address);
  return client();
}

function showConsoleIn(world: ConsoleServer['clientWorld'], address: string): void {
  const server: ConsoleServer = {
    status: () => ({
      sid: sid(1),
      state: 'LEADING',
      leader: sid(1),
      epoch: epoch(1n),
      zxid: zxid(0n),
      serving: true,
      servers: [sid(1)],
      votersVersion: zxid(0n),
      stopped: null,
    }),
    members: () => [],
    right: 'control',
    clientWorld: {
      clock: world.clock,
      random: world.random,
      network: {
        listen: (...args) => world.network.listen(...args),
        connect: (_tab, port, handler) => world.network.connect(address, port, handler),
      },
    },
  };
  const { host } = show(ConsolePanel, { server });
  host.style.cssText = 'display: flex; flex-direction: column; height: 28rem';
}

async function run(command: string): Promise<void> {
  await line.fill(command);
  await userEvent.keyboard('{Enter}');
  await expect.element(line).toHaveValue('');
}

test('the console says what it is for before the first command', async () => {
  await showConsole();
  await expect.element(output).toMatchTextContent('This is zkCli');
});

test('the console prints each command and the server’s answer', async () => {
  await showConsole();
  await run('create /made data');
  await expect.element(output).toMatchTextContent('Created /made');
  await run('get /made');
  await expect.element(output).toMatchTextContent(/get \/made\s*data/);
  await run('get /none');
  await expect.element(output).toMatchTextContent('Node does not exist: /none');
});

test('quit empties the console, and the next command opens a new session', async () => {
  await showConsole();
  await run('create -e /mine');
  await expect.element(output).toMatchTextContent('Created /mine');
  await run('quit');
  await expect.element(output).toMatchTextContent('This is zkCli');
  await run('ls /');
  await expect.element(output).toMatchTextContent(/^\[zk: tab-1:2181\(CONNECTING\) 0\] ls \//);
  await expect.element(output).toMatchTextContent('[zookeeper]');
  await run('version');
  await expect.element(output).toMatchTextContent('ZooKeeper CLI version');
});

test('the Tab key completes commands and paths, and lists the choices', async () => {
  await showConsole();
  await run('create /app-one');
  await run('create /app-two');
  await expect.element(output).toMatchTextContent('Created /app-two');
  await line.fill('creat');
  await userEvent.keyboard('{Tab}');
  await expect.element(line).toHaveValue('create ');
  await line.fill('get /a');
  await userEvent.keyboard('{Tab}');
  await expect.element(line).toHaveValue('get /app-');
  await expect.element(page.getByTestId('console-offers')).toMatchTextContent('/app-one /app-two');
  await userEvent.keyboard('t{Tab}');
  await expect.element(line).toHaveValue('get /app-two');
  await expect.element(line).toHaveFocus();
});

test('the Tab key moves focus out of an empty command line', async () => {
  await showConsole();
  await line.click();
  await userEvent.keyboard('{Tab}');
  await expect.element(page.getByRole('button', { name: 'Run' })).toHaveFocus();
});

test('the Tab key moves focus out of the command line after it had nothing to complete', async () => {
  await showConsole();
  await run('create /app-one');
  await run('create /app-two');
  await expect.element(output).toMatchTextContent('Created /app-two');
  const offers = page.getByTestId('console-offers');
  for (const text of ['get /none', 'get /app-']) {
    await line.fill(text);
    if (text === 'get /app-') {
      await userEvent.keyboard('{Tab}');
      await expect.element(offers).toMatchTextContent('/app-one /app-two');
    }
    await userEvent.keyboard('{Tab}');
    await expect.element(line).toHaveFocus();
    await userEvent.keyboard('{Tab}');
    await expect.element(page.getByRole('button', { name: 'Run' })).toHaveFocus();
    await expect.element(line).toHaveValue(text);
  }
});

test('the arrow keys recall earlier commands, and end at an empty line', async () => {
  await showConsole();
  await run('ls /');
  await expect.element(output).toMatchTextContent('[zookeeper]');
  await run('version');
  await line.click();
  const press = async (key: string, shown: string): Promise<void> => {
    await userEvent.keyboard(`{${key}}`);
    await expect.element(line).toHaveValue(shown);
  };
  await press('ArrowUp', 'version');
  await press('ArrowUp', 'ls /');
  await press('ArrowUp', 'ls /');
  await press('ArrowDown', 'version');
  await press('ArrowDown', '');
});

test('the console shows the beginning of a very long line, and its length', async () => {
  await showConsole();
  await run(`create /long ${'x'.repeat(30_000)}`);
  await expect.element(output).toMatchTextContent('Created /long');
  await run('get /long');
  await expect.element(output).toMatchTextContent(/x … and 10000 more characters$/);
});

test('the console shows the last of very many lines, and counts the ones before them', async () => {
  const client = await showConsole();
  const names = Array.from({ length: 5_000 }, (_, at) => `/many/${at + 10_000}`);
  await client.create('/many');
  await client.multi(names.map((name) => Op.create(name)));
  await run('ls -R /many');
  await expect.element(output).toMatchTextContent(/^\d{4} earlier lines were dropped\..*14999$/);
  const shown = output.element().textContent.split('\n');
  expect(shown.length).toBeGreaterThan(2_000);
  expect(output.element().childElementCount).toBeLessThan(50);

  await line.fill('get /many/1');
  await userEvent.keyboard('{Tab}');
  const offers = page.getByTestId('console-offers');
  await expect.element(offers).toMatchTextContent(/^\/many\/10000 .* … and 4800 more$/);
});

test('a late completion does not replace what the user typed after the Tab key', async () => {
  const other = await showConsole();
  await run('create /app-one');
  await expect.element(output).toMatchTextContent('Created /app-one');
  await line.fill('get /a');
  // Both happen in one task, so that no reply arrives in between.
  const input = line.element() as HTMLInputElement;
  input.dispatchEvent(
    new KeyboardEvent('keydown', { key: 'Tab', bubbles: true, cancelable: true }),
  );
  input.value += 'zz';
  input.dispatchEvent(new InputEvent('input', { bubbles: true }));
  // A write takes longer than the completion request.
  await other.create('/later');
  await expect.element(line).toHaveValue('get /azz');
});

test('pasted lines run one after the other, without comments and empty lines', async () => {
  await showConsole();
  await line.fill('create ');
  const pasted =
    '/app "a # b"\r\n\r\n# below it\r\ncreate /app/one #fff # a colour\r\nget /app/one';
  const clipboardData = new DataTransfer();
  clipboardData.setData('text/plain', pasted);
  const paste = new ClipboardEvent('paste', { clipboardData, bubbles: true, cancelable: true });
  expect(line.element().dispatchEvent(paste)).toBe(false);
  await expect.element(output).toMatchTextContent(/Created \/app .*Created \/app\/one .*#fff$/);
  await expect.element(line).toHaveValue('');
  await run('history');
  await expect
    .element(output)
    .toMatchTextContent(
      /0 - create \/app "a # b" 1 - create \/app\/one #fff 2 - get \/app\/one 3 - history$/,
    );
  clipboardData.setData('text/plain', 'ls /\n');
  const single = new ClipboardEvent('paste', { clipboardData, bubbles: true, cancelable: true });
  expect(line.element().dispatchEvent(single)).toBe(true);
});

test('Ctrl+C or a button stops commands that wait for a silent server', async () => {
  const { world } = await liveServer();
  // The console's clock is stopped, so that it does not time out.
  const clock = { ...world.clock, now: () => 0, after: () => ({ cancel: () => {} }) };
  showConsoleIn({ ...world, clock }, 'nobody:2181');
  const cancel = page.getByRole('button', { name: 'Cancel' });
  await run('ls /');
  await cancel.click();
  await expect.element(output).toMatchTextContent(/ls \/\s*Cancelled/);
  await expect.element(cancel).not.toBeInTheDocument();
  await expect.element(line).toHaveFocus();

  await run('get /first');
  await expect.element(page.getByTestId('work')).toMatchTextContent('get /first');
  await line.fill('get /second');
  // Ctrl+C copies the selected text, and the command continues.
  await userEvent.keyboard('{Control>}a{/Control}{Control>}c{/Control}');
  await expect.element(cancel).toBeVisible();
  await userEvent.keyboard('{End}{Control>}c{/Control}');
  await expect.element(output).toMatchTextContent(/get \/first\s*Cancelled/);
  await expect.element(line).toHaveValue('get /second');

  await run('history');
  await expect.element(output).toMatchTextContent('1 - get /first');
});

test.each([
  ['ArrowUp', { isComposing: true }],
  ['ArrowDown', { keyCode: 229 }],
  ['Tab', { isComposing: true }],
])('leaves %s to an input method that is composing', async (key, composing) => {
  onTestFinished(ignoreComposingKeys());
  await showConsole();
  await line.fill('create /にほん');
  const event = new KeyboardEvent('keydown', {
    key,
    bubbles: true,
    cancelable: true,
    ...composing,
  });
  line.element().dispatchEvent(event);
  expect(event.defaultPrevented).toBe(false);
  await expect.element(line).toHaveValue('create /にほん');
});

test('the console supports zkCli’s quota, config, watch, ACL, history and redo commands', async () => {
  const client = await showConsole();
  const expectOutput = async (command: string, printed: RegExp | string): Promise<void> => {
    await run(command);
    await expect.element(output).toMatchTextContent(printed);
  };
  await expectOutput('create /app data', 'Created /app');
  await expectOutput('setquota -n 5 /app', 'setquota -n 5 /app');
  await expectOutput('listquota /app', /Output quota for \/app count=5/);
  await expectOutput('config', 'server.1=');
  await expectOutput('getAcl /app', "'world,'anyone");
  await expectOutput('setAcl /app world:anyone:cdrw', 'setAcl /app');
  await expectOutput('getAcl -s /app', /: cdrw\s*cZxid/);
  await expectOutput('addWatch /app', 'addWatch /app');
  await expectOutput(
    'set /app other',
    /WatchedEvent state:SyncConnected type:NodeDataChanged path:\/app/,
  );
  await expectOutput('sync /app', 'Sync is OK');
  await expectOutput('stat /app', 'dataVersion = 1');
  await expectOutput('create -e -s /app/n- x', /Created \/app\/n-\d{10}/);
  await expectOutput('deleteall /app/none', 'Node does not exist: /app/none');
  await expectOutput('history', /3 - config/);
  await expectOutput('redo 12', /redo 12[^]*Node does not exist: \/app\/none/);
  await expectOutput('help', 'getAllChildrenNumber path');
  await expectOutput('deleteall /app', 'deleteall /app');
  await expect.poll(() => client.exists('/app')).toBeNull();
});

test('a right-to-left override in a name is escaped, and lines and tabs stay', async () => {
  const client = await showConsole();
  await client.create('/a\u202eb');
  await client.create('/c', 'one\r\n\ttwo');
  await run('ls /');
  await expect.element(output).toMatchTextContent(String.raw`[a\u202eb, c`);
  await run('get /c');
  await expect.element(output).toMatchTextContent('one two');
});
