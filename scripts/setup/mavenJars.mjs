/** Downloads the jars of a Maven `pom.xml` once, into a cache that all checkouts share. */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { stripVTControlCharacters } from 'node:util';

const CACHE = join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'tabkeeper/jars');
const COPY_GOAL = 'org.apache.maven.plugins:maven-dependency-plugin:3.6.1:copy-dependencies';
const DOWNLOAD_LIMIT_MS = 600_000;

export const zooKeeperPom = (version) =>
  fileURLToPath(new URL(`../../test/interop/frame/pom-${version}.xml`, import.meta.url));

export const KAFKA_POM = fileURLToPath(new URL('../../test/kafka/pom.xml', import.meta.url));

export const SOLR_POM = fileURLToPath(new URL('../../test/solr/pom.xml', import.meta.url));

/** Named after the pom's content, so a changed pom is downloaded again. */
export const jarFolder = (pom) =>
  join(CACHE, createHash('sha256').update(readFileSync(pom)).digest('hex').slice(0, 16));

/** Fills `jarFolder(pom)` unless it exists. Returns why it could not, or undefined. */
export function downloadJars(pom) {
  const folder = jarFolder(pom);
  if (existsSync(folder)) return undefined;
  mkdirSync(CACHE, { recursive: true });
  // Renamed when complete, so that an interrupted download is never used.
  const partial = mkdtempSync(`${folder}.partial-`);
  try {
    console.log(`Downloading the jars of ${pom} ...`);
    const { status, stdout, error } = spawnSync(
      'mvn',
      ['--batch-mode', '--quiet', '--file', pom, COPY_GOAL, `-DoutputDirectory=${partial}`],
      { encoding: 'utf8', timeout: DOWNLOAD_LIMIT_MS },
    );
    if (error?.code === 'ENOENT') return `this suite needs Maven (mvn) to download ${pom}.`;
    if (status !== 0) {
      const [reason] = stripVTControlCharacters(error?.message ?? stdout)
        .trim()
        .split('\n');
      return `Maven could not download the jars of ${pom}: ${reason}`;
    }
    // Another checkout may have finished the same download meanwhile.
    if (!existsSync(folder)) renameSync(partial, folder);
    return undefined;
  } finally {
    rmSync(partial, { recursive: true, force: true });
  }
}
