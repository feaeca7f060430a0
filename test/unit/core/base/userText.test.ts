import { expect, test } from 'vitest';
import { escapeControls, escapeLines, excerpt } from '../../../../src/core/base/userText.ts';

test('controls, line breaks and direction overrides are escaped, and other text is not', () => {
  expect(escapeControls('a\x1b[2J\r\n\x9b\u2028\u202e\u2066b')).toBe(
    String.raw`a\u001b[2J\u000d\u000a\u009b\u2028\u202e\u2066b`,
  );
  expect(escapeControls('Zürich שלום 👩‍💻')).toBe('Zürich שלום 👩‍💻');
});

test('text with several lines keeps its line ends and tabs, but no carriage return within a line', () => {
  expect(escapeLines('a\r\n\tb\rc\u202e\n')).toBe('a\r\n\tb\\u000dc\\u202e\n');
});

test('an excerpt does not end in half a character', () => {
  expect(excerpt(`a${'😀'.repeat(100)}`)).toBe(`a${'😀'.repeat(39)}…`);
});
