/** Runs classes of Curator's published recipe tests, each in a JVM of its own. */

import { execFile } from 'node:child_process';
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { downloadJars, jarFolder } from '../../../../scripts/setup/mavenJars.mjs';

const SOURCES = fileURLToPath(new URL('recipes/', import.meta.url));
const POM = join(SOURCES, 'pom.xml');
const PROGRAM = fileURLToPath(new URL('../../../../bin/tabkeeper.js', import.meta.url));
const CLASS_LIMIT_MS = 30 * 60_000;
const MAX_OUTPUT_BYTES = 64 * 1024 * 1024;
const run = promisify(execFile);

export interface TestResult {
  /** `TestLeaderLatch#testBasic` */
  readonly name: string;
  /** `passed`, `skipped`, `failed`, or `retried` for a failure that was not the last attempt. */
  readonly outcome: string;
  readonly error: string;
}

export interface RecipeTests {
  /** Every test class, without its package. */
  readonly classNames: readonly string[];
  /** Runs a class, or one test as `Class#method`. */
  run(name: string): Promise<readonly TestResult[]>;
}

/**
 * Downloads the tests and compiles the runner into `folder`, which also gets the servers' data and
 * logs. With `apache`, the tests start their own embedded Apache ZooKeeper.
 */
export async function prepareRecipeTests(
  folder: string,
  server: 'tabkeeper' | 'apache',
): Promise<RecipeTests> {
  const problem = downloadJars(POM);
  if (problem !== undefined) throw new Error(problem);
  const jars = join(jarFolder(POM), '*');
  const classes = join(folder, 'classes');
  mkdirSync(classes);
  const adapter = server === 'tabkeeper' ? ['ZooKeeperServerEmbeddedAdapter.java'] : [];
  await run('javac', ['-cp', jars, '-d', classes, 'RunTests.java', ...adapter], { cwd: SOURCES });
  // With this file, Java asks no name server.
  const hostsFile = join(folder, 'hosts');
  writeFileSync(hostsFile, '127.0.0.1 localhost\n');
  const packages = await listTestClasses(jarFolder(POM));
  return {
    classNames: [...packages.keys()],
    async run(name) {
      const className = name.replace(/#.*/, '');
      const { stdout } = await run(
        'java',
        [
          '-Xmx512m',
          '-XX:+UseSerialGC',
          '-XX:TieredStopAtLevel=1',
          '-Djunit.jupiter.execution.timeout.default=5m',
          `-Djdk.net.hosts.file=${hostsFile}`,
          `-Djava.io.tmpdir=${folder}`,
          `-Dtabkeeper.node=${process.execPath}`,
          `-Dtabkeeper.program=${PROGRAM}`,
          `-Dtabkeeper.log=${join(folder, `${className}.log`)}`,
          '-cp',
          [classes, jars].join(delimiter),
          'RunTests',
          `${packages.get(className)}.${name}`,
        ],
        { timeout: CLASS_LIMIT_MS, maxBuffer: MAX_OUTPUT_BYTES },
      );
      return [...stdout.matchAll(/^result\t(\w+)\t([^\t(]*)[^\t]*\t(.*)$/gm)].map(
        ([, outcome = '', method, error = '']) => ({
          name: `${className}#${method}`,
          outcome,
          error,
        }),
      );
    },
  };
}

/** Returns the package of each class whose name starts with `Test`. */
async function listTestClasses(folder: string): Promise<ReadonlyMap<string, string>> {
  const jar = readdirSync(folder).find((name) => /^curator-recipes.*-tests\.jar$/.test(name));
  if (jar === undefined) throw new Error('Maven did not download the tests of curator-recipes');
  const { stdout } = await run('jar', ['--list', '--file', join(folder, jar)]);
  return new Map(
    [...stdout.matchAll(/^(.*)\/(Test\w+)\.class$/gm)].map(([, path = '', name = '']) => [
      name,
      path.replaceAll('/', '.'),
    ]),
  );
}
