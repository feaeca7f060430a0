/** How zxids are shown. */

import { expect, it } from 'vitest';
import { formatPaddedZxid, zxidText } from '../../../src/events/narration/words/zxidText.ts';
import { zxid } from '../../../src/core/wire/ids.ts';

it('a zxid is hexadecimal, optionally padded to sixteen digits', () => {
  expect(zxidText(zxid(0x200000006n))).toBe('0x200000006');
  expect(formatPaddedZxid(zxid(0x200000006n))).toBe('0x0000000200000006');
});

it('the zxid of an empty disk is shown in words', () => {
  expect(zxidText(zxid(-1n))).toBe('none (empty disk)');
});
