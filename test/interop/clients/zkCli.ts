/** Starts the command-line client of either ZooKeeper version. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { type ApacheVersion, javaCommand } from '../frame/apache.ts';

/** The program and its arguments. The client logs nothing and reads its commands from a pipe. */
export function zkCliCommand(version: ApacheVersion, address: string): [string, string[]] {
  const folder = mkdtempSync(join(tmpdir(), 'tabkeeper-zkcli-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const main = 'org.apache.zookeeper.ZooKeeperMain';
  const [program = '', ...args] = javaCommand(main, folder, { version, logLevel: 'OFF' });
  return [program, [...args, '-server', address]];
}
