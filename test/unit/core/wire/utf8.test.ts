import { expect, test } from 'vitest';
import { decodeUtf8 } from '../../../../src/core/wire/utf8.ts';

// Java replaces the longest valid start of a character as a whole.
test.each([
  [[0xeb, 0x89, 0xf8, 0x50], '\ufffd\ufffdP'],
  [[0xf0, 0x9f, 0x98, 0x50], '\ufffdP'],
  [[0x50, 0xe2, 0x82], 'P\ufffd'],
  [[0xe0, 0x80, 0x50], '\ufffd\ufffdP'],
  [[0xf4, 0x90, 0x50], '\ufffd\ufffdP'],
])('the malformed bytes %j decode as in Java', (bytes, text) => {
  expect(decodeUtf8(Uint8Array.from(bytes))).toBe(text);
});
