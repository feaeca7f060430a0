/** The simulator's rule switches are in the built lab, and in no built server. */

import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { build, createBuilder } from 'vite';
import { afterAll, assert, beforeAll, describe, expect, it, vi } from 'vitest';

/** The property that `isRuleOff` reads, and three rule ids that mean nothing else. All survive minification. */
const MARKERS = ['disabledRule', 'catchUp', 'noWayBack', 'fix-1549'];
/** From the code next to a switch point. It shows that a bundle contains a server at all. */
const SERVER_MARKER = 'client_zxid_ahead';

const outDir = mkdtempSync(join(tmpdir(), 'tabkeeper-switches-'));
afterAll(() => rmSync(outDir, { recursive: true }));

// As in a developer's shell. The build overrides it.
beforeAll(() => {
  vi.stubEnv('NODE_ENV', 'development');
  return () => void vi.unstubAllEnvs();
});

/** The markers in a built file and in all files that it imports, except `skipped`. */
function markersIn(entry: string, skipped?: string): readonly string[] {
  const files = new Set([entry]);
  let code = '';
  for (const file of files) {
    const text = readFileSync(file, 'utf8');
    code += text;
    for (const [, path = ''] of text.matchAll(/(?:from|import)[ (]*["'`](\.[^"'`]+\.js)["'`]/g)) {
      if (path !== skipped) files.add(join(dirname(file), path));
    }
  }
  expect(code.includes(SERVER_MARKER), `${entry} contains a server`).toBe(true);
  return MARKERS.filter((marker) => new RegExp(`${marker}\\b`).test(code));
}

describe('the built app', () => {
  const assets = join(outDir, 'app', 'assets');
  beforeAll(async () => {
    await build({ logLevel: 'error', mode: 'production', build: { outDir: join(outDir, 'app') } });
  }, 240_000);

  function worker(name: string): string {
    const [file, ...others] = readdirSync(assets).filter(
      (each) => each.startsWith(`${name}-`) && each.endsWith('.js'),
    );
    assert(file !== undefined && others.length === 0, `there is exactly one ${name} script`);
    return join(assets, file);
  }

  it("has no rule switches in a room's Worker", () => {
    expect(markersIn(worker('worker'))).toEqual([]);
  });

  it("has them in the lab's Worker", () => {
    expect(markersIn(worker('labWorker'))).toEqual(MARKERS);
  });
});

describe('the Node build', () => {
  const folder = join(outDir, 'node');
  beforeAll(async () => {
    const configFile = 'scripts/config/vite.node.config.ts';
    const builder = await createBuilder({
      configFile,
      logLevel: 'error',
      build: { outDir: folder },
    });
    await builder.buildApp();
  }, 240_000);

  it('has no rule switches in `tabkeeper server` or any other command that runs a server', () => {
    expect(markersIn(join(folder, 'tabkeeper.js'), './mark.js')).toEqual([]);
  });

  it('loads `tabkeeper mark` from the bundle that has them', () => {
    expect(readFileSync(join(folder, 'tabkeeper.js'), 'utf8')).toMatch(
      /import\(["']\.\/mark\.js["']\)/,
    );
  });

  it.each(['mark.js', 'testing.js'])('has them in %s, for the simulator', (file) => {
    expect(markersIn(join(folder, file))).toEqual(MARKERS);
  });
});
