/** Runs a program that reads one command per line, and prints one line in reply. */

import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished } from 'vitest';
import { downloadJars, jarFolder } from '../../../../../scripts/setup/mavenJars.mjs';

const HERE = fileURLToPath(new URL('.', import.meta.url));

/** Sends a command, and resolves with its reply. */
export type Contender = (command: string) => Promise<string>;

export function startContender(program: string, args: readonly string[], env = {}): Contender {
  const child = spawn(program, args, { env: { ...process.env, ...env } });
  onTestFinished(() => void child.kill());
  let errors = '';
  child.stderr.on('data', (chunk) => (errors += String(chunk)));
  child.stdin.on('error', (error) => (errors += error.message));
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  return async (command) => {
    child.stdin.write(`${command}\n`);
    const line = await lines.next();
    if (line.done === true) throw new Error(`${program} exited:\n${errors}`);
    return line.value;
  };
}

/** Runs Contender.java. */
export function startCurator(connectString: string): Contender {
  const pom = join(HERE, 'pom.xml');
  expect(downloadJars(pom)).toBeUndefined();
  const classPath = join(jarFolder(pom), '*');
  return startContender('java', ['-cp', classPath, join(HERE, 'Contender.java'), connectString]);
}
