/** Checks that the client's entry points are small, and load none of the server's code. */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { installed, json, project } from './project.mjs';

const CLIENT_LIMIT_BYTES = 176_000;

/** The files of this package that importing `file` loads. */
function importedFiles(file, done = new Set()) {
  if (done.has(file)) return done;
  done.add(file);
  const imports = readFileSync(file, 'utf8').matchAll(/(?:from|import)\s*["'](\.[^"']+)["']/g);
  for (const [, path] of imports) importedFiles(join(dirname(file), path), done);
  return done;
}

/** Checks the size of a client entry point, and that none of its sources matches `forbidden`. */
function clientIsSmall(entry, forbidden) {
  const files = [...importedFiles(join(installed, entry))];
  const bytes = files.reduce((sum, file) => sum + readFileSync(file).length, 0);
  const sources = files
    // The source maps stay in the project.
    .map((file) => join(project, `${file.slice(installed.length)}.map`))
    .filter((file) => existsSync(file))
    .flatMap((file) => json(file).sources);
  const unwanted = sources.find((source) => forbidden.test(source));
  if (unwanted) throw new Error(`${entry} loads ${unwanted}`);
  if (sources.length === 0) throw new Error(`${entry} has no source maps to check`);
  if (bytes > CLIENT_LIMIT_BYTES) throw new Error(`${entry} loads ${bytes} bytes`);
}

export function checkClients() {
  clientIsSmall(
    'dist/node/client.js',
    /src\/(core\/(quorum|server|storage)|platform\/browser|room)\//,
  );
  // A page's client reaches its tab through the pipes in `room/transport`.
  clientIsSmall(
    'dist/browser/client.js',
    /src\/(core\/(quorum|server|storage)|platform\/node|room(?!\/transport))\//,
  );
  for (const folder of ['node', 'browser']) {
    clientIsSmall(
      `dist/${folder}/recipes.js`,
      /src\/(core\/(quorum|server|storage)|platform|room)\//,
    );
  }
  const { exports } = json(join(installed, 'package.json'));
  for (const entry of ['./client', './recipes']) {
    const page = readFileSync(join(installed, exports[entry].browser.default), 'utf8');
    const forbidden = /(?:from|import)\s*\(?["'][^"']+["']/.exec(page)?.[0];
    if (forbidden) throw new Error(`${entry} for browsers is not self-contained: ${forbidden}`);
  }
}
