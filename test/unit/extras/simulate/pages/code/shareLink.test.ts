/** Share links of the Code page. */

import { deflateRawSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { MAX_CODE_LENGTH } from '../../../../../../src/extras/simulate/pages/code/sandbox/limits.ts';
import {
  formatShareFragment,
  readSharedCode,
} from '../../../../../../src/extras/simulate/pages/code/shareLink.ts';
import { isCodeFragment, parseCodeRoute } from '../../../../../../src/ui/base/util/codeLinks.ts';

const SHARED = { exerciseId: 'lock', code: 'log("é 🔒");\n', seed: 7 };
const pack = (text: string): string => deflateRawSync(text).toString('base64url');
const packWith = (fields: object): string =>
  pack(JSON.stringify({ format: 1, ...SHARED, ...fields }));

test('a link holds the exercise, the code and the seed', async () => {
  const route = parseCodeRoute(await formatShareFragment(SHARED));
  expect(route.kind === 'shared' && (await readSharedCode(route.encoded))).toEqual(SHARED);
});

test('a link of format 1 opens, with the line endings that the editor uses', async () => {
  const link = pack('{"format":1,"exerciseId":"blank","code":"a\\r\\nb\\rc","seed":1}');
  expect(await readSharedCode(link)).toEqual({ exerciseId: 'blank', code: 'a\nb\nc', seed: 1 });
});

test.each([
  ['is cut off', packWith({}).slice(0, -8), 'incomplete or damaged'],
  ['is not JSON', pack('tabkeeper run 1'), 'does not contain code'],
  ['has an invalid seed', packWith({ seed: 2 ** 32 }), 'does not contain code'],
  ['has a newer format', packWith({ format: 2 }), 'newer version'],
  ['has too much code', packWith({ code: 'x'.repeat(MAX_CODE_LENGTH + 1) }), 'longer than 50,000'],
  ['unpacks to 50 MB', pack(' '.repeat(50_000_000)), 'longer than 50,000'],
])('a link that %s gets a message', async (_, link, message) => {
  await expect(readSharedCode(link)).rejects.toThrow(message);
});

test('the offline file tells the Code page’s fragments from those of other pages', () => {
  expect(['#code', '#code=abc', '#exercise=lock'].every(isCodeFragment)).toBe(true);
  expect(['', '#run=code', '#lesson=code', '#docs/code'].some(isCodeFragment)).toBe(false);
});
