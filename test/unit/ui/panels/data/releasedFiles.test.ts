/**
 * Files and links from release 0.1.0-1 still open in full, because people keep them across
 * versions.
 */

import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { parseRoomLink } from '../../../../../src/room/membership/invites/roomLink.ts';
import { parseSubtree } from '../../../../../src/ui/panels/data/subtree/subtreeFile.ts';

interface KeptNode {
  readonly path: string;
  readonly data: string | null;
  readonly acl: unknown;
}

const kept = (file: string): string =>
  readFileSync(new URL(`../../../../package/released/0.1.0-1/${file}`, import.meta.url), 'utf8');

test('a file from an older release opens with every node’s data and ACL', () => {
  const { root, znodes } = parseSubtree(kept('subtree.json'));
  const tree: readonly KeptNode[] = JSON.parse(kept('directory.json'));
  const wanted = tree.filter(({ path }) => path === '/app' || path.startsWith('/app/'));
  expect(root).toBe('/app');
  expect(wanted.length).toBeGreaterThan(8);
  const read = znodes.map(({ path, data, acl }) => ({
    path: path === '/' ? root : `${root}${path}`,
    data: data === null ? null : Buffer.from(data).toString('base64'),
    acl,
  }));
  expect(read).toHaveLength(wanted.length);
  expect(read).toEqual(
    expect.arrayContaining(wanted.map(({ path, data, acl }) => ({ path, data, acl }))),
  );
  expect(znodes.filter(({ ephemeral }) => ephemeral).map(({ path }) => path)).toEqual(['/mine']);
});

test('a link from an older release opens the same room', () => {
  const { link }: { readonly link: string } = JSON.parse(kept('profile.json'));
  const key = Uint8Array.from({ length: 16 }, (_, at) => at);
  expect(parseRoomLink(link)).toEqual({
    kind: 'room',
    link: {
      room: 'kept',
      servers: 1,
      key,
      secret: null,
      sid: null,
      observer: false,
      audience: false,
    },
  });
});
