/** A run of the lab gives the same trace in Node, Chromium, Firefox and WebKit. */

import { readdirSync } from 'node:fs';
import { Playback } from '../../../src/extras/lab/playback.ts';
import type { Run } from '../../../src/inspect/runs/run.ts';
import { formatSharedRun } from '../../../src/extras/lab/sharedRun.ts';
import { expect, test } from '../harness/servers.ts';
import { built } from '../harness/built.ts';

const RUN_COUNT = 20;
const IGNORE_EVENTS = { record: () => {}, client: () => {} };
/** A little time passes between commands. */
const COMMANDS = [
  'client alice 1',
  'create alice /a one',
  'crash 3',
  'set alice /a two',
  'start 3',
  'partition 1 2 | 3',
  'client bob 3',
  'heal',
  'read bob /a',
  'powerOff 1 2 3',
  'start 2 3',
  'sync bob /a',
];

type Shown = Readonly<Parameters<typeof formatSharedRun>>;

/** Builds a run whose seed also determines when each command happens. */
function runOf(seed: number): Shown {
  const setup = {
    participantCount: 3,
    observerCount: seed % 2,
    seed,
    pace: seed % 4 === 0 ? ('real' as const) : ('quick' as const),
    withoutRule: null,
  };
  const run: Run = { setup, commands: [] };
  const playback = new Playback(run, IGNORE_EVENTS);
  playback.do('start 1 2 3');
  COMMANDS.forEach((command, index) => {
    playback.playUntil(playback.position.timeMs + 1 + ((seed * (index + 3) * 37) % 400));
    playback.do(command);
  });
  playback.playUntil(playback.position.timeMs + 1_000);
  return [playback.run, playback.position];
}

/** Calls `formatSharedRun` in the built Worker. It writes Comlink's messages by hand, since it cannot import in the page. */
async function tracesInPage([url, runs]: readonly [string, readonly Shown[]]): Promise<unknown[]> {
  const worker = new Worker(url, { type: 'module' });
  const texts: unknown[] = [];
  for (const shown of runs) {
    const reply = await new Promise<{ value: unknown }>((resolve, reject) => {
      // Its first message only says that it has loaded.
      worker.onmessage = ({ data }) => {
        if (data?.id === 'call') resolve(data as { value: unknown });
      };
      worker.onerror = ({ message }) => reject(new Error(message));
      const argumentList = shown.map((value) => ({ type: 'RAW', value }));
      worker.postMessage({ id: 'call', type: 'APPLY', path: ['formatSharedRun'], argumentList });
    });
    texts.push(reply.value);
  }
  worker.terminate();
  return texts;
}

test('twenty runs produce the same trace in Node, Chromium, Firefox and WebKit', async ({
  page,
  firefox,
  webkitTab,
  appUrl,
}) => {
  const file = readdirSync(built('app', 'assets')).find((name) => /^labWorker-.*\.js$/.test(name));
  const runs = Array.from({ length: RUN_COUNT }, (_, seed) => runOf(seed));
  const here = runs.map((shown) => formatSharedRun(...shown));
  expect(new Set(here.map((text) => text.match(/here \w+$/m)?.[0])).size).toBe(RUN_COUNT);

  const given = [new URL(`assets/${file}`, appUrl).href, runs] as const;
  await page.goto(`${appUrl}lab`);
  expect(await page.evaluate(tracesInPage, given)).toEqual(here);
  const tab = await firefox.open(`${appUrl}lab`);
  expect(await tab.evaluate(tracesInPage, given)).toEqual(here);
  await webkitTab.goto(`${appUrl}lab`);
  expect(await webkitTab.evaluate(tracesInPage, given)).toEqual(here);
});
