/** The room server allows the inline scripts that the build has found in a page, and no others. */

import { createHash } from 'node:crypto';
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { build } from 'vite';
import { expect, onTestFinished, test } from 'vitest';
import { scriptHashes } from '../../../scripts/vite/scriptHashes.ts';
import { startRoomServer } from '../../../src/roomServer/roomServer.ts';
import { FRAME_SCRIPT } from '../../../src/extras/simulate/pages/code/sandbox/frameDocument.ts';

const PAGES = {
  'index.html': '<script>one();\r\n</script>',
  'code.html': '<p>',
  'lab.html': '<p>',
};

const sourceOf = (script: string): string =>
  `'sha256-${createHash('sha256').update(script).digest('base64')}'`;

test('a page may run its own inline script, and only the Code page those of the sandbox', async () => {
  const root = realpathSync.native(mkdtempSync(join(tmpdir(), 'tabkeeper-policy-')));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const [name, html] of Object.entries(PAGES)) writeFileSync(join(root, name), html);
  const input = Object.keys(PAGES).map((name) => join(root, name));
  await build({
    root,
    configFile: false,
    logLevel: 'error',
    plugins: [scriptHashes],
    build: { rolldownOptions: { input } },
  });
  const server = await startRoomServer({
    appFolder: join(root, 'dist'),
    host: '127.0.0.1',
    port: 0,
    nextIfTaken: false,
    certificate: null,
  });
  onTestFinished(() => server.close());
  const scriptsOf = async (path: string): Promise<string | undefined> => {
    const { headers } = await fetch(`http://127.0.0.1:${server.port}${path}`, { method: 'HEAD' });
    return /script-src ([^;]*)/.exec(headers.get('content-security-policy') ?? '')?.[1];
  };
  for (const path of ['/code', '/code.html']) {
    expect(await scriptsOf(path)).toBe(`'self' ${sourceOf(FRAME_SCRIPT)} blob:`);
  }
  expect(await scriptsOf('/')).toBe(`'self' ${sourceOf('one();\n')}`);
  for (const path of ['/lab', '/missing']) expect(await scriptsOf(path)).toBe("'self'");
});
