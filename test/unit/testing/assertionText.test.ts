/** What a recording keeps of a test's error. */

import assert from 'node:assert/strict';
import { expect, test } from 'vitest';
import {
  describeAssertion,
  describePlaywrightError,
} from '../../../src/testing/shared/assertionText.ts';

const ATTACHMENT = "\n\nThe clients' steps are in the attachment what-happened.txt.";

test.each([
  [
    'Error: expect(received).toBe(expected)\n\nExpected: \u001b[32m"paid"\u001b[39m\nReceived: "new"',
    'Error: expect(received).toBe(expected)\nExpected: "paid"\nReceived: "new"',
  ],
  [
    'Error: toEqual\n\n- Expected  - 1\n+ Received  + 1\n\n  Array [\n-   1,\n+   2,\n  ]\n\nCall log:\n- waiting',
    'Error: toEqual\n- Expected  - 1\n+ Received  + 1\n\n  Array [\n-   1,\n+   2,\n  ]',
  ],
  [
    'Error: expect(received).toHaveZnode("/a") failed\n\nExpected: /a\nReceived: no znode on server 1\n\nChildren of /: "b"',
    'Error: expect(received).toHaveZnode("/a") failed\nExpected: /a\nReceived: no znode on server 1',
  ],
  ['Error: broken\nwhat a page showed', 'Error: broken'],
])('a Playwright error keeps its first line and the compared values: %j', (message, kept) => {
  expect(describePlaywrightError(message + ATTACHMENT, false)).toBe(kept);
});

test.each([
  'expect(received).toHaveZnode("/a") failed\n\nExpected: /a with "x"\nReceived: "a secret" on server 1',
  'expect(received).toBeConsistent() failed\n\nExpected: the same tree\nReceived: /a has "a secret"',
])('the znode data that a matcher has read is kept only with filmData: %j', (message) => {
  expect(describePlaywrightError(message, false)).not.toContain('secret');
  expect(describePlaywrightError(message, true)).toContain('secret');
});

test('the values are added if an assertion’s message lacks them', () => {
  const generated = new assert.AssertionError({ actual: 7, expected: 8, operator: 'strictEqual' });
  expect(describeAssertion({ message: 'the total', actual: 7, expected: 8 })).toBe(
    'the total\nExpected: 8\nReceived: 7',
  );
  expect(describeAssertion(generated)).toBe(generated.message.trimEnd());
  expect(describeAssertion(new Error('broken'))).toBe('broken');
});
