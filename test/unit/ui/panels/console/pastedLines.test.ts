/** Commands copied from a page, a mail or an editor, and pasted into the console. */

import { expect, test } from 'vitest';
import { pastedLines } from '../../../../../src/ui/panels/console/commandLine.ts';

test('each pasted line is a command, whatever its line ending', () => {
  for (const lineEnd of ['\n', '\r\n', '\r']) {
    const text = ['create /a', '', '  get /a  ', 'ls /', ''].join(lineEnd);
    expect(pastedLines(text)).toEqual(['create /a', 'get /a', 'ls /']);
  }
});

test('a single pasted line stays open for editing, even with a line ending', () => {
  for (const text of ['', 'ls /', 'ls /\r\n', '\n\nls /\n']) expect(pastedLines(text)).toBeNull();
});

test('the console leaves out comments, and keeps values with a #', () => {
  const lines = [
    '# three nodes',
    'create /a "x # y" # the first',
    'set /a #fff',
    `set /a '# z'`,
    '  #',
    "set /a it's # kept",
  ];
  expect(pastedLines(lines.join('\n'))).toEqual([
    'create /a "x # y"',
    'set /a #fff',
    `set /a '# z'`,
    "set /a it's # kept",
  ]);
  expect(pastedLines('# only\n# remarks')).toEqual([]);
});
