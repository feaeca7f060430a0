/**
 * kazoo's own test suite, from PyPI, against servers that its own harness configures and starts. By default this runs
 * the client, read-only and SASL tests. `KAZOO_TESTS` is `all`, or an expression for pytest's `-k`.
 * `KAZOO_SERVER=apache` runs them against Apache ZooKeeper, to check a failure there.
 */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { DEFAULT_VERSION } from '../frame/apache.ts';
import { reservePorts } from '../frame/ports.ts';
import { commandOf } from '../frame/serverProcess.ts';
import { hasPip, installPackages, PYTHON } from './kazoo/pythonPackages.ts';

const PLUGINS = fileURLToPath(new URL('kazoo', import.meta.url));
const SAMPLE = 'test_client.py or TestReadOnlyMode or SASLDigest';

const selection = process.env['KAZOO_TESTS'] ?? SAMPLE;
const isApache = process.env['KAZOO_SERVER'] === 'apache';

function command(folder: string): readonly string[] {
  if (!isApache) return commandOf('tabkeeper', folder, []);
  // A JVM does not read JVMFLAGS itself.
  const script = 'java=$1; shift; exec "$java" $JVMFLAGS "$@"';
  return ['/bin/sh', '-c', script, 'sh', ...commandOf('apache', folder, [])];
}

test(
  'kazoo’s own tests pass against `tabkeeper server`',
  { timeout: (selection === SAMPLE ? 10 : 40) * 60_000 },
  async (context) => {
    context.skip(!hasPip(), 'Python or its pip is missing');
    const packages = await installPackages();
    const block = await reservePorts();
    const folder = mkdtempSync(join(tmpdir(), 'tabkeeper-kazoo-'));
    const plugins = ['-p', 'no:cacheprovider', '-p', 'kazoo_servers'];
    const tests = ['-k', selection === 'all' ? '' : selection, join(packages, 'kazoo/tests')];
    const child = spawn(
      PYTHON,
      [
        '-m',
        'pytest',
        ...plugins,
        '-q',
        '-rs',

        '--tb=short',
        '--color=no',
        ...tests,
      ],
      {
        cwd: folder,
        // Its own process group, so that its servers can be stopped with it.
        detached: true,
        env: {
          ...process.env,
          // In its own CI, kazoo adds long pauses.
          CI: '',
          PYTHONPATH: [PLUGINS, packages].join(delimiter),
          PYTHONDONTWRITEBYTECODE: '1',
          TMPDIR: folder,
          ZOOKEEPER_VERSION: DEFAULT_VERSION,
          ZOOKEEPER_CLASSPATH: 'unused',
          KAZOO_SERVER_COMMAND: JSON.stringify(command(folder)),
          KAZOO_PORTS: JSON.stringify(block.ports),
          KAZOO_LOG_FOLDER: folder,
        },
      },
    );
    context.onTestFinished(async ({ task }) => {
      if (child.exitCode === null && child.pid !== undefined) process.kill(-child.pid, 'SIGKILL');
      await block.release();
      if (task.result?.state === 'fail') console.error(`The servers' logs are in ${folder}`);
      else rmSync(folder, { recursive: true, force: true });
    });
    let output = '';
    for (const stream of [child.stdout, child.stderr]) {
      stream.on('data', (chunk) => (output += String(chunk)));
    }
    await once(child, 'close');
    expect(child.exitCode, output).toBe(0);
    const summary = output.split('\n').filter((line) => /^(SKIPPED|\d+ passed)/.test(line));
    console.log(summary.join('\n'));
    // A missing Python package makes kazoo skip tests rather than fail them. Only those of Kerberos, which Tabkeeper lacks, may be skipped.
    expect(
      summary.filter((line) => !line.endsWith('Kerberos support not available.')).join('\n'),
    ).not.toMatch(/not available|test_sasl.*puresasl/i);
    expect(summary.at(-1)).toMatch(/^\d+ passed/);
  },
);
