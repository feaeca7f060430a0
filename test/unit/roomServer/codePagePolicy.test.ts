/** The room server lets the Code page start its sandbox, and gives no other page that right. */

import { createHash } from 'node:crypto';
import { expect, onTestFinished, test } from 'vitest';
import { startRoomServer } from '../../../src/roomServer/roomServer.ts';
import { FRAME_SCRIPT } from '../../../src/ui/code/sandbox/frameDocument.ts';

test('only the Code page may run the sandbox’s scripts', async () => {
  const server = await startRoomServer({
    appFolder: 'src',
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
  const hash = createHash('sha256').update(FRAME_SCRIPT).digest('base64');
  for (const path of ['/code', '/code.html']) {
    expect(await scriptsOf(path)).toBe(`'self' 'sha256-${hash}' blob:`);
  }
  for (const path of ['/', '/lab', '/learn.html']) {
    expect(await scriptsOf(path)).toMatch(/^'self' 'sha256-\S+'$/);
    expect(await scriptsOf(path)).not.toContain(hash);
  }
});
