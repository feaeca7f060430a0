/** A buggy and a correct program for each third-party client, as commands. The benchmark runs them too. */

import { execFileSync } from 'node:child_process';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { downloadJars, jarFolder } from '../../../scripts/setup/mavenJars.mjs';

const HERE = fileURLToPath(new URL('.', import.meta.url));

export interface Programs {
  readonly buggy: readonly string[];
  readonly correct: readonly string[];
}

const variants = (command: readonly string[], buggy: string, correct: string): Programs => ({
  buggy: [...command, buggy],
  correct: [...command, correct],
});

export const KAZOO = variants(
  ['/usr/bin/python3', join(HERE, 'kazoo_recipes.py')],
  'counter',
  'lock',
);

export const NODE_CLIENT = variants(
  [process.execPath, join(HERE, 'nodeClientQueue.mjs')],
  'sequential',
  'named',
);

export function compileCurator(folder: string): Programs {
  const pom = join(HERE, '../clients/curator/shared/pom.xml');
  const problem = downloadJars(pom);
  if (problem !== undefined) throw new Error(problem);
  const classPath = [join(jarFolder(pom), '*'), folder].join(delimiter);
  execFileSync('javac', ['-cp', classPath, '-d', folder, join(HERE, 'CuratorRecipes.java')]);
  return variants(
    ['java', '-XX:TieredStopAtLevel=1', '-cp', classPath, 'CuratorRecipes'],
    'counter',
    'lock',
  );
}
