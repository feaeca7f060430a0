/** `npm run bench -- <name> [arguments]`: builds what a benchmark needs and runs `scripts/bench/<name>.mjs`. */
import { runVisibly } from '../setup/programs.mjs';

const TABS = ['app', 'node', 'chromium'];

/** `needs` are passed to `prepare.mjs`. */
const BENCHMARKS = {
  tabs: { needs: TABS, measures: 'startup, idle CPU, writes, failover and memory in real tabs' },
  audience: { needs: [...TABS, 'pages'], measures: 'a large audience of clients on three tabs' },
  guests: { needs: TABS, measures: 'the arrival of viewers, up to a class of thirty' },
  scroll: { needs: [...TABS, 'pages'], measures: 'frame times while very long lists scroll' },
  rooms: { needs: ['app', 'node'], measures: 'the room server with many rooms' },
  server: { needs: ['node'], measures: 'tabkeeper server against Apache ZooKeeper' },
  testing: { needs: ['node'], measures: 'startup and failover with tabkeeper/testing' },
  simulate: { needs: ['node'], measures: 'runs per second, and the time to find a bug' },
  explore: { needs: ['node'], measures: 'tabkeeper explore on programs of real clients' },
};

const HELP = [
  'npm run bench -- <name> [arguments]',
  ...Object.entries(BENCHMARKS).map(([name, { measures }]) => `  ${name.padEnd(10)}${measures}`),
].join('\n');

const [name = '--help', ...args] = process.argv.slice(2);
if (name === '--help') {
  console.log(HELP);
} else if (Object.hasOwn(BENCHMARKS, name)) {
  const { needs } = BENCHMARKS[name];
  const command = ['node', `scripts/bench/${name}.mjs`, ...args];
  process.exitCode = runVisibly('node', ['scripts/prepare.mjs', ...needs, '--', ...command]);
} else {
  console.error(`There is no benchmark named "${name}".\n${HELP}`);
  process.exitCode = 2;
}
