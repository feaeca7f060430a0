/** Builds the simulator or another entry point for Node, optionally with a mutant applied. */
import { rmSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build } from 'vite';

/** One directory per process, so that concurrent runs do not collide. It is removed on exit. */
const BUILDS_DIR = resolve('dist', `sim-${process.pid}`);
let buildCount = 0;
process.once('exit', () => rmSync(BUILDS_DIR, { recursive: true, force: true }));

/** Returns the URL to import. `plugins` may transform the source. */
export async function buildSimulator(plugins = [], entry = 'test/sim/index.ts') {
  const outDir = resolve(BUILDS_DIR, String(buildCount++));
  await build({
    configFile: 'scripts/config/vite.sim.config.ts',
    logLevel: 'error',
    build: { ssr: entry, outDir, sourcemap: plugins.length === 0 },
    plugins,
  });
  return pathToFileURL(resolve(outDir, `${basename(entry, '.ts')}.js`)).href;
}
