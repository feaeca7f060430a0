/** What a phone's tabs share: one secret and one answer. */

import { beforeEach, expect, test } from 'vitest';
import { AnswerStore } from '../../src/ui/pages/audience/answerStore.ts';

beforeEach(() => localStorage.clear());

test('two tabs have the same secret before either has answered', () => {
  expect(new AnswerStore('room').secret).toEqual(new AnswerStore('room').secret);
});

test('a stored secret and answer open', () => {
  const given = { question: 'a'.repeat(32), option: 1 };
  localStorage.setItem('tabkeeper/room/phone', JSON.stringify({ secret: 'A'.repeat(22), given }));
  const store = new AnswerStore('room');
  expect([store.secret, store.given]).toEqual([new Uint8Array(16), given]);
});
