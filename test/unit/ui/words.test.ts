/** Glossary terms are found in any text, and the text is left unchanged. */

import { expect, test } from 'vitest';
import { explainedParts, MEANINGS, wordOf } from '../../../src/ui/util/words.ts';

test('a text keeps all its words, and explains each term once', () => {
  const text = 'Epoch 2 needs a quorum. Two quorums of an epoch share a server; sessions go on.';
  const parts = explainedParts(text);
  expect(parts.map((part) => part.text).join('')).toBe(text);
  expect(parts.flatMap(({ word }) => word ?? [])).toEqual(['epoch', 'quorum', 'session']);
});

test('the noun “watch” is explained, and the verb is not', () => {
  const text = 'She set a watch on it. Watches fire once: the snapshot shows what they watch.';
  expect(explainedParts(text).flatMap(({ word }) => word ?? [])).toEqual(['watch', 'snapshot']);
  expect(explainedParts('They watch.')).toEqual([{ text: 'They watch.', word: null }]);
});

test('a term inside another word is not explained', () => {
  expect(explainedParts('pzxid, sessionId, Epochal')).toEqual([
    { text: 'pzxid, sessionId, Epochal', word: null },
  ]);
  expect(wordOf('constructor')).toBeNull();
  expect(wordOf('Session')).toBe('session');
});

test.each(Object.entries(MEANINGS))('%s is explained in two sentences', (_, meaning) => {
  expect(meaning.match(/\.(?= |$)/g)).toHaveLength(2);
});
