/**
 * Third-party clients print the same output against three Tabkeeper servers as against three Apache
 * ones, except for times, zxids, session ids and ports.
 */

import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { APACHE_VERSIONS } from '../frame/apache.ts';
import { type MixedEnsemble, mixedEnsemble } from '../frame/ensemble.ts';
import type { Kind } from '../frame/serverProcess.ts';
import { zkCliCommand } from './zkCli.ts';

const HERE = fileURLToPath(new URL('.', import.meta.url));
const C_CLIENT = '/usr/lib/zookeeper/bin/cli_mt';
const LIMIT_MS = 170_000;

test('kazoo and its recipes', { timeout: 2 * LIMIT_MS }, async () => {
  const [theirs, ours] = await ofBothKinds((ensemble) =>
    linesOf('/usr/bin/python3', `${HERE}kazoo_run.py`, ensemble),
  );
  expect(ours).toEqual(theirs);
  expect(theirs.slice(-2)).toEqual(['done', '']);
});

test("npm's node-zookeeper-client", { timeout: 2 * LIMIT_MS }, async () => {
  const [theirs, ours] = await ofBothKinds((ensemble) =>
    linesOf(process.execPath, `${HERE}node_client_run.mjs`, ensemble),
  );
  expect(ours).toEqual(theirs);
  expect(theirs.slice(-2)).toEqual(['done', '']);
});

test.for(APACHE_VERSIONS)(
  'zkCli %s and its commands',
  { timeout: 2 * LIMIT_MS },
  async (version) => {
    const commands = readFileSync(`${HERE}zkcli.txt`, 'utf8');
    const [theirs, ours] = await ofBothKinds(async (ensemble) => {
      const run = start(...zkCliCommand(version, ensemble.server(1).clientAddress));
      // Another thread prints the events, and `printwatches off` must not overtake the last one.
      const pauseAt = commands.indexOf('printwatches');
      run.child.stdin.write(commands.slice(0, pauseAt));
      let printed = '';
      for await (const line of createInterface({ input: run.child.stdout })) {
        printed += `${line}\n`;
        if (line.includes('PersistentWatchRemoved')) run.child.stdin.end(commands.slice(pauseAt));
      }
      expect(printed).toContain('PersistentWatchRemoved');
      return { ...withEventsApart(printed), errors: normalised(await run.complaints) };
    });
    expect(ours).toEqual(theirs);
    expect(theirs.errors).toContain('Created /cli');
    expect(theirs.printed).toContain('numChildren = 4');
  },
);

test('the C client and its commands', { timeout: 2 * LIMIT_MS }, async () => {
  const [theirs, ours] = await ofBothKinds(async (ensemble) => {
    const answers: string[] = [];
    for (const command of C_COMMANDS) {
      const run = start(C_CLIENT, ['-h', ensemble.addresses(2).join(','), '-c', command]);
      const printed = await textOf(run.child.stdout);
      const output = withSortedLists(normalised(`${printed}\n${await run.complaints}`));
      answers.push(command, ...output.filter((line) => !/ZOO_|time = /.test(line)));
    }
    return answers;
  });
  expect(ours).toEqual(theirs);
  expect(theirs.join('\n')).toContain('[/c]: rc = 0');
});

const C_COMMANDS = [
  ...['create /c', 'create /c', 'create +e /ce', 'create +s /cs-', 'create2 /c2', 'create /none/x'],
  ...['ls /', 'ls2 /', 'ls /none', 'get /c', 'set /c new', 'get /c', 'get /none'],
  ...['sync /c', 'delete /none', 'delete /c', 'delete /c2', 'ls /'],
];

/**
 * Runs a script and returns its output, then its errors. Stops and starts the first server when the
 * script asks.
 */
async function linesOf(
  command: string,
  script: string,
  ensemble: MixedEnsemble,
): Promise<readonly string[]> {
  const lines: string[] = [];
  const run = start(command, [script, ensemble.addresses().join(',')]);
  const first = ensemble.server(1);
  for await (const line of createInterface({ input: run.child.stdout })) {
    lines.push(line);
    if (line === 'ASK stop') await first.stop();
    if (line === 'ASK start') {
      first.start();
      await ensemble.waitForServing();
    }
    if (line.startsWith('ASK')) run.child.stdin.write('done\n');
  }
  return [...lines, await run.complaints];
}

async function ofBothKinds<T>(run: (ensemble: MixedEnsemble) => Promise<T>): Promise<[T, T]> {
  const ofKind = async (kind: Kind): Promise<T> => {
    const ensemble = await mixedEnsemble({ 1: kind, 2: kind, 3: kind });
    await ensemble.waitForServing();
    return run(ensemble);
  };
  return Promise.all([ofKind('apache'), ofKind('tabkeeper')]);
}

function start(command: string, args: readonly string[]) {
  const child = spawn(command, args, { stdio: 'pipe', timeout: LIMIT_MS, killSignal: 'SIGKILL' });
  return { child, complaints: textOf(child.stderr) };
}

async function textOf(stream: NodeJS.ReadableStream): Promise<string> {
  const chunks: Buffer[] = [];
  for await (const chunk of stream) chunks.push(Buffer.from(chunk));
  return Buffer.concat(chunks).toString();
}

const DAY = /\b\w{3} \w{3} +\d+ \d\d:\d\d:\d\d( \w+)? \d{4}\b/g;

/** Removes the parts that vary between runs. */
const normalised = (text: string): string[] =>
  text
    .replace(DAY, 'DAY')
    .replace(/0x[0-9a-f]{6,}/g, 'ID')
    .replace(/([cmp ]zxid ?[=:] ?)\S+/gi, '$1ZXID')
    .replace(/127\.0\.0\.1(:\d+)+/g, 'ADDRESS')
    .split('\n')
    .filter((line) => line.trim() !== '');

/** Sorts the lists whose order is up to the server: children and identities. */
function withSortedLists(lines: readonly string[]): string[] {
  const isItem = (line: string): boolean => /^(\t[^=\t]+|\w+: [\w.]+)$/.test(line);
  const sorted: string[] = [];
  let items: string[] = [];
  for (const line of [...lines, '']) {
    if (isItem(line)) items.push(line);
    else {
      sorted.push(...items.sort(), line);
      items = [];
    }
  }
  return sorted.slice(0, -1);
}

/** A client's event thread prints at arbitrary points between the main thread's lines. */
function withEventsApart(text: string): { printed: string[]; events: string[] } {
  const lines = normalised(text).filter((line) => line !== 'WATCHER::');
  const isEvent = (line: string): boolean => line.startsWith('WatchedEvent ');
  return {
    printed: withSortedLists(lines.filter((line) => !isEvent(line))),
    events: lines.filter(isEvent),
  };
}
