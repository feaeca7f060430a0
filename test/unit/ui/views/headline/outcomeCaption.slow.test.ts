/** In a room, the headline answers what the user just did. */

import { expect, it } from 'vitest';
import type { Caption } from '../../../../../src/events/narration/headline/caption.ts';
import { chooseHeadline } from '../../../../../src/ui/views/headline/chooseHeadline.ts';
import { momentAt, playRun } from '../../../events/labRun.ts';

function captionAfter(...lines: readonly string[]): Caption {
  const run = playRun(['@400 client Alice 1', ...lines], { untilMs: 9_000 });
  return chooseHeadline(momentAt(run, 9_000, 'room'));
}
const textAfter = (...lines: readonly string[]): string => {
  const { title, detail } = captionAfter(...lines);
  return `${title} ${detail}`;
};
const WRITE = '@1000 create Alice /hello x';
const CRASH = '@2000 crash 3';
const LATER = '@6000 create Alice /later x';

it('gives a write a sentence, but not a session, a failed write or a stream of writes', () => {
  expect(textAfter(WRITE)).toContain('A majority saved the creation of /hello.');
  expect(textAfter()).not.toContain('saved');
  expect(textAfter(WRITE, '@1500 create Alice /hello x')).not.toContain('saved');
  expect(textAfter('@1000 load Alice /counter 10')).not.toContain('saved');
});

it('says who was lost, who took over, and that the data is there', () => {
  expect(textAfter(WRITE, CRASH)).toBe(
    'Server 3 crashed, and server 2 took over. The data is still there. The higher id broke a tie.',
  );
});

it('does not promise the data after the others lost their disks', () => {
  const text = textAfter(WRITE, '@2000 crash 1 2 3', '@2100 wipe 1 2', '@2200 start 1 2');
  expect(text).not.toContain('still there');
});

it('tells a write that a server missed from a server that left after the write', () => {
  expect(textAfter(CRASH, LATER)).toContain('the creation of /later. Server 3 missed it.');
  expect(textAfter(WRITE, '@2000 crash 2')).toContain('Server 2 is down.');
});

it('says what a server received when it caught up, until the next write', () => {
  const lines = [WRITE, CRASH, LATER, '@7000 start 3'];
  expect(textAfter(...lines)).toContain(
    'Server 3 caught up by DIFF. It received the creation of /later.',
  );
  expect(textAfter(...lines, '@8500 create Alice /next x')).toContain(
    'saved the creation of /next.',
  );
});

it('does not return to an older write when a server comes back', () => {
  expect(textAfter(WRITE, '@2000 crash 2', '@3000 start 2')).toBe(
    'Server 3 is the leader. Server 2 is back, and follows it.',
  );
});

it('puts an election down to the server whose return restored the quorum', () => {
  expect(textAfter(WRITE, CRASH, '@3000 crash 2', '@5000 start 3')).toMatch(
    /^The quorum is back, and server 1 is the leader\./,
  );
});

it('says how a leader that did not stop was lost', () => {
  expect(textAfter(WRITE, '@2000 freeze 3')).toMatch(/^Server 3 froze, and server 2 took over/);
  expect(textAfter(WRITE, '@2000 partition 3 | 1 2')).toMatch(
    /^Server 3 was cut off, and server 2/,
  );
});
