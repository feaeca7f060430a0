/** `npm run bench -- explore [options of tabkeeper explore]`: whole searches over buggy and correct programs of real clients. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import * as programs from '../../test/interop/explore/realPrograms.ts';
import { printTable } from './table.mjs';

const scratch = mkdtempSync(join(tmpdir(), 'tabkeeper-bench-'));

function measure(name, command) {
  const args = [
    resolve('bin/tabkeeper.js'),
    'explore',
    '--json',
    ...process.argv.slice(2),
    '--',
    ...command,
  ];
  const begin = performance.now();
  const { stdout } = spawnSync(process.execPath, args, { cwd: scratch, encoding: 'utf8' });
  const seconds = (performance.now() - begin) / 1000;
  const { error, faults, failures, time } = JSON.parse(stdout);
  if (error !== null) throw new Error(`${name}: ${error}`);
  return [
    name,
    failures.map(({ run }) => run).join(', ') || 'none',
    `${faults.injected} of ${faults.possible}`,
    seconds.toFixed(1),
    Math.round(time.overheadMs / time.executions),
  ];
}

console.log(`load ${loadavg()[0].toFixed(1)}`);
try {
  const clients = {
    kazoo: programs.KAZOO,
    'node-zookeeper-client': programs.NODE_CLIENT,
    Curator: programs.compileCurator(scratch),
  };
  const rows = Object.entries(clients).flatMap(([client, variants]) =>
    Object.entries(variants).map(([variant, command]) => measure(`${client}, ${variant}`, command)),
  );
  printTable(
    ['program', 'failure in run', 'faults', 'whole search, s', 'overhead per run, ms'],
    rows,
  );
} finally {
  rmSync(scratch, { recursive: true });
}
