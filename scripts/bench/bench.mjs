/** `npm run bench -- <name> [arguments]`: builds what a benchmark needs and runs `scripts/bench/<name>.mjs`. */
import { runVisibly } from '../setup/programs.mjs';

const TABS = ['app', 'node', 'chromium'];

/** `needs` are passed to `prepare.mjs`. */
const BENCHMARKS = {
  tabs: { needs: TABS, measures: 'startup, idle CPU, writes, failover and memory in real tabs' },
  growth: { needs: TABS, measures: 'the cost of many znodes' },
  audience: { needs: [...TABS, 'pages'], measures: 'a large audience of clients on three tabs' },
  lab: { needs: TABS, measures: 'startup and seeking in the lab' },
  code: { needs: TABS, measures: "finding each exercise's bug on the Code page" },
  rooms: { needs: ['app', 'node'], measures: 'the room server with many rooms' },
  server: { needs: ['node'], measures: 'tabkeeper server against Apache ZooKeeper' },
  testing: { needs: ['node'], measures: 'startup and failover with tabkeeper/testing' },
  simulate: { needs: ['node'], measures: 'runs per second, and the time to find a bug' },
  explore: { needs: ['node'], measures: 'tabkeeper explore on programs of real clients' },
  history: { needs: [], nodeFlags: ['--expose-gc'], measures: 'reading a long transaction log' },
  incident: { needs: [], measures: 'reading large text logs' },
};

const HELP = [
  'npm run bench -- <name> [arguments]',
  ...Object.entries(BENCHMARKS).map(([name, { measures }]) => `  ${name.padEnd(10)}${measures}`),
].join('\n');

const [name = '--help', ...args] = process.argv.slice(2);
if (name === '--help') {
  console.log(HELP);
} else if (Object.hasOwn(BENCHMARKS, name)) {
  const { needs, nodeFlags = [] } = BENCHMARKS[name];
  const command = ['node', ...nodeFlags, `scripts/bench/${name}.mjs`, ...args];
  process.exitCode = runVisibly('node', ['scripts/prepare.mjs', ...needs, '--', ...command]);
} else {
  console.error(`There is no benchmark named "${name}".\n${HELP}`);
  process.exitCode = 2;
}
