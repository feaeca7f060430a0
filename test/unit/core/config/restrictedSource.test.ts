/** Events go to every screen of a room, so they must not repeat the text of a client that may not write. */

import { expect, test } from 'vitest';
import { toShownRequest } from '../../../../src/core/config/restrictedSource.ts';
import type { WritePolicy } from '../../../../src/core/config/writePolicy.ts';
import { toBytes } from '../../../../src/core/wire/jute.ts';

const header = new Uint8Array(16).fill(1);
const request = Uint8Array.from([...header, ...toBytes((writer) => writer.string('/RUDE'))]);
const policy: WritePolicy = ({ client }) => client !== 'viewer';
const show = (...hosts: string[]) =>
  toShownRequest(
    request,
    hosts.map((id) => ({ scheme: 'ip', id })),
    policy,
  );

test('the event of a viewer’s request has only its header, whatever ids the viewer adds', () => {
  expect([show('viewer'), show('viewer', 'editor')]).toEqual([header, header]);
});

test('the event of an editor’s request has all of it', () => {
  expect(show('editor')).toEqual(request);
});
