/**
 * `npm run bench -- growth [parts]`: measures the cost of many znodes. Compare the figures only at
 * a similar load average. The parts are `node` (a server with many znodes, against Apache ZooKeeper)
 * and `tab` (a tab with many znodes).
 */
import { cpus, loadavg } from 'node:os';
import { parseArgs } from 'node:util';
import { growServer } from './growingServer.mjs';
import { fillTab } from './growingTabs.mjs';
import { openBrowser, startServer } from './roomTabs.mjs';
import { parseKinds } from './serverKinds.mjs';
import { printTable } from './table.mjs';

const PARTS = { node, tab };

const { options, parts, kinds } = readCommandLine();
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(1));

function readCommandLine() {
  try {
    const { values, positionals } = parseArgs({
      allowPositionals: true,
      options: {
        kinds: { type: 'string', default: 'tabkeeper,apache' },
        znodes: { type: 'string', default: '1000000' },
        tabznodes: { type: 'string', default: '200000' },
        port: { type: 'string', default: '27000' },
      },
    });
    const unknown = positionals.find((part) => !(part in PARTS));
    if (unknown !== undefined) throw new Error(`unknown part: ${unknown}`);
    for (const name of ['znodes', 'tabznodes', 'port']) {
      if (!(Number(values[name]) > 0)) throw new Error(`--${name} must be a positive number`);
    }
    const chosen = positionals.length > 0 ? positionals : Object.keys(PARTS);
    return {
      options: values,
      parts: chosen,
      kinds: chosen.includes('node') ? parseKinds(values.kinds) : [],
    };
  } catch (error) {
    console.error(`${error.message}

npm run bench -- growth [${Object.keys(PARTS).join('] [')}] [--kinds tabkeeper,apache,<other checkout>]
                        [--znodes <in Node>]
                        [--tabznodes <in a tab>] [--port <first port>]`);
    process.exit(2);
  }
}

const formatInteger = (value) => Math.round(value).toLocaleString('en-US');
const seconds = (ms) => (ms / 1000).toFixed(1);
const latency = ({ p50, longest }) => `${p50.toFixed(1)}, ${longest.toFixed(0)}`;

const loadNow = () => loadavg()[0].toFixed(1);

function printHead(text) {
  console.log(`\n${text} ${cpus().length} cores, load average ${loadNow()}.`);
}

async function node() {
  const rows = [];
  for (const [index, kind] of kinds.entries()) {
    const port = Number(options.port) + index * 10;
    const grown = await growServer(kind, port, Number(options.znodes));
    rows.push([
      kind.name,
      seconds(grown.loadMs),
      formatInteger(grown.addedMb),
      latency(grown.baseline),
      seconds(grown.snapshotMs),
      latency(grown.duringSnapshot),
      seconds(grown.replayMs),
      seconds(grown.restartMs),
      formatInteger(grown.restartedMb),
    ]);
  }
  printHead(`One server with ${formatInteger(options.znodes)} znodes of 100 B.`);
  printTable(
    [
      'server',
      'created, s',
      'MB added',
      'write, ms: p50, longest',
      'snapshot, s',
      'write during snapshot',
      'start from its log, s',
      'from its snapshot, s',
      'MB added after restart',
    ],
    rows,
  );
}

/** Runs `measure` with a browser and the address of a room server. */
async function inBrowser(measure) {
  const server = await startServer();
  const browser = await openBrowser();
  try {
    return await measure(browser.context, server.url);
  } finally {
    await browser.close();
    server.stop();
  }
}

async function tab() {
  const count = Number(options.tabznodes);
  const filled = await inBrowser((context, url) => fillTab(context, url, count));
  printHead(`One tab with ${formatInteger(count)} znodes of 100 B.`);
  printTable(
    ['created, s', 'MB added', 'write, ms: p50, longest', 'snapshot, s', 'write during snapshot'],
    [
      [
        seconds(filled.loadMs),
        formatInteger(filled.addedMb),
        latency(filled.baseline),
        seconds(filled.snapshotMs),
        latency(filled.duringSnapshot),
      ],
    ],
  );
}

for (const part of parts) await PARTS[part]();
