/** Glossary terms are found in any text, and the text is left unchanged. */

import { expect, test } from 'vitest';
import { splitAtTerms, DEFINITIONS, findTerm } from '../../../../../src/ui/base/design/glossary.ts';

test('a text keeps all its words, and explains each term once', () => {
  const text = 'Epoch 2 needs a quorum. Two quorums of an epoch share a server; sessions go on.';
  const parts = splitAtTerms(text);
  expect(parts.map((part) => part.text).join('')).toBe(text);
  expect(parts.flatMap(({ term }) => term ?? [])).toEqual(['epoch', 'quorum', 'session']);
});

test('the noun “watch” is explained, and the verb is not', () => {
  const text = 'She set a watch on it. Watches fire once: the snapshot shows what they watch.';
  expect(splitAtTerms(text).flatMap(({ term }) => term ?? [])).toEqual(['watch', 'snapshot']);
  expect(splitAtTerms('They watch.')).toEqual([{ text: 'They watch.', term: null }]);
});

test('a term inside another word is not explained', () => {
  expect(splitAtTerms('pzxid, sessionId, Epochal')).toEqual([
    { text: 'pzxid, sessionId, Epochal', term: null },
  ]);
  expect(findTerm('constructor')).toBeNull();
  expect(findTerm('Session')).toBe('session');
});

test.each(Object.entries(DEFINITIONS))('%s is explained in two sentences', (_, meaning) => {
  expect(meaning.match(/\.(?= |$)/g)).toHaveLength(2);
});
