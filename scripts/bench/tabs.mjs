/** `npm run bench -- tabs`: measures rooms of real tabs, optionally in turn with another built checkout. */
import { existsSync } from 'node:fs';
import { cpus, loadavg } from 'node:os';
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { compareCheckouts, parseCount } from './comparison.mjs';
import { startServer } from './roomTabs.mjs';
import { measureLoading } from './slowLink.mjs';
import {
  measureDemo,
  measureMemory,
  measureStart,
  measureTests,
  measureViews,
  measureWrites,
} from './tabMeasurements.mjs';

const PARTS = {
  start: { measure: measureStart, tabCounts: [3, 7] },
  writes: { measure: measureWrites, tabCounts: [3] },
  views: { measure: measureViews, tabCounts: [3] },
  tests: { measure: measureTests, tabCounts: [3] },
  memory: { measure: measureMemory, tabCounts: [3] },
  loading: { measure: measureLoading, tabCounts: [3] },
  demo: { measure: measureDemo, tabCounts: [3] },
};
const USAGE = `npm run bench -- tabs [runs] [--only start,writes,views,tests,memory,loading,demo] [--tabs 3,7] [--against <built checkout>]`;

const programOf = (checkout) => resolve(checkout, 'dist/node/tabkeeper.js');

function readCommandLine() {
  try {
    const { values, positionals } = parseArgs({
      allowPositionals: true,
      options: {
        only: { type: 'string', default: 'start,writes,views,tests' },
        tabs: { type: 'string' },
        against: { type: 'string', multiple: true, default: [] },
      },
    });
    const parts = values.only.split(',');
    const unknown = parts.find((part) => !Object.hasOwn(PARTS, part));
    if (unknown !== undefined) throw new Error(`unknown part: ${unknown}`);
    const missing = values.against.map(programOf).find((program) => !existsSync(program));
    if (missing !== undefined) throw new Error(`there is no ${missing}; run npm run build there`);
    return {
      parts,
      runCount: parseCount(positionals[0] ?? '3'),
      tabCounts: values.tabs?.split(',').map(parseCount),
      others: values.against,
    };
  } catch (error) {
    console.error(`${error.message}\n\n${USAGE}`);
    process.exit(2);
  }
}

const { parts, runCount, tabCounts, others } = readCommandLine();
const servers = new Map();
for (const checkout of ['.', ...others])
  servers.set(checkout, await startServer(programOf(checkout)));
process.on('exit', () => servers.forEach(({ stop }) => stop()));
console.log(
  `Median (min-max) of ${runCount}. ${cpus().length} cores, load average ${loadavg()[0].toFixed(1)}.`,
);

for (const part of parts) {
  for (const tabCount of tabCounts ?? PARTS[part].tabCounts) {
    await compareCheckouts({ title: `${tabCount} tabs`, others, runCount }, (checkout) =>
      PARTS[part].measure(servers.get(checkout).url, tabCount),
    );
  }
}
for (const { stop } of servers.values()) stop();
