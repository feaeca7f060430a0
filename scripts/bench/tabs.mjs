/** `npm run bench -- tabs`: measures rooms of real tabs, optionally in turn with another built checkout. */
import { existsSync } from 'node:fs';
import { cpus, loadavg } from 'node:os';
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { startServer } from './roomTabs.mjs';
import { printTable, quantile, spread } from './table.mjs';
import { measureMemory, measureStart, measureWrites } from './tabMeasurements.mjs';

const PARTS = {
  start: { measure: measureStart, tabCounts: [3, 7] },
  writes: { measure: measureWrites, tabCounts: [3] },
  memory: { measure: measureMemory, tabCounts: [3] },
};
const USAGE = `npm run bench -- tabs [runs] [--only start,writes,memory] [--tabs 3,7] [--against <built checkout>]`;

const programOf = (checkout) => resolve(checkout, 'dist/node/tabkeeper.js');

function parseCount(text) {
  if (!/^[1-9]\d*$/.test(text)) throw new Error(`expected a positive integer, not "${text}"`);
  return Number(text);
}

function readCommandLine() {
  try {
    const { values, positionals } = parseArgs({
      allowPositionals: true,
      options: {
        only: { type: 'string', default: 'start,writes' },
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
const servers = await Promise.all(['.', ...others].map((each) => startServer(programOf(each))));
process.on('exit', () => servers.forEach(({ stop }) => stop()));
console.log(
  `Median (min-max) of ${runCount}. ${cpus().length} cores, load average ${loadavg()[0].toFixed(1)}.`,
);

for (const part of parts) {
  for (const tabCount of tabCounts ?? PARTS[part].tabCounts) {
    const runs = servers.map(() => []);
    for (let run = 0; run < runCount; run++) {
      for (const [index, { url }] of servers.entries()) {
        runs[index].push(await PARTS[part].measure(url, tabCount));
      }
    }
    const rows = Object.keys(runs[0][0]).map((name) => {
      const [own, ...theirs] = runs.map((each) => each.map((figures) => figures[name]));
      const digits = quantile(own, 0.5) < 100 ? 1 : 0;
      const ratioTo = (values) => (quantile(own, 0.5) / quantile(values, 0.5)).toFixed(2);
      return [
        name,
        spread(own, digits),
        ...theirs.flatMap((values) => [spread(values, digits), ratioTo(values)]),
      ];
    });
    console.log();
    printTable(
      [`${tabCount} tabs`, 'this checkout', ...others.flatMap((each) => [each, 'ratio'])],
      rows,
    );
  }
}
for (const { stop } of servers) stop();
