/** In a room, the headline answers what the user just did. */

import { expect, it } from 'vitest';
import type { Caption } from '../../../src/events/text/caption.ts';
import { describeCluster } from '../../../src/events/text/describeCluster.ts';
import { CaptionPacer } from '../../../src/ui/views/explain/captionPacer.ts';
import { momentAt, playRun } from './labRun.ts';

function captionAfter(...lines: readonly string[]): Caption {
  const run = playRun(['@400 client Alice 1', ...lines], { untilMs: 9_000 });
  const txns = { labels: run.labels, logs: run.logsAt(9_000).logs };
  return describeCluster({ ...momentAt(run, 9_000, 'room'), txns }, false);
}
const textAfter = (...lines: readonly string[]): string => {
  const { title, detail } = captionAfter(...lines);
  return `${title} ${detail}`;
};
const WRITE = '@1000 create Alice /hello x';
const CRASH = '@2000 crash 3';
const LATER = '@6000 create Alice /later x';

it('gives a write a sentence, but not a session, a failed write or a stream of writes', () => {
  expect(textAfter(WRITE)).toContain('A majority saved the write to /hello.');
  expect(textAfter()).not.toContain('saved');
  expect(textAfter(WRITE, '@1500 create Alice /hello x')).not.toContain('saved');
  expect(textAfter('@1000 load Alice /counter 10')).not.toContain('saved');
});

it('says who was lost, who took over, and that the data is there', () => {
  expect(textAfter(WRITE, CRASH)).toBe(
    'Server 3 crashed, and server 2 took over. The data is still there.',
  );
});

it('does not promise the data after the others lost their disks', () => {
  const text = textAfter(WRITE, '@2000 crash 1 2 3', '@2100 wipe 1 2', '@2200 start 1 2');
  expect(text).not.toContain('still there');
});

it('tells a write that a server missed from a server that left after the write', () => {
  expect(textAfter(CRASH, LATER)).toContain('the write to /later. Server 3 missed it.');
  expect(textAfter(WRITE, '@2000 crash 2')).toContain('Server 2 is down.');
});

it('says what a server received when it caught up, until the next write', () => {
  const lines = [WRITE, CRASH, LATER, '@7000 start 3'];
  expect(textAfter(...lines)).toContain('Server 3 caught up: it received the write to /later.');
  expect(textAfter(...lines, '@8500 create Alice /next x')).toContain('saved the write to /next.');
});

it('shows the takeover at once, also after captions that were too quick to read', () => {
  const pacer = new CaptionPacer();
  const flash = (title: string): Caption => ({
    title,
    detail: '',
    claims: [title],
    why: '',
    reasons: [],
  });
  const shown = ['a', 'b', 'c'].map((title, atMs) => pacer.update(flash(title), atMs).caption);
  expect(shown.at(-1)?.title).toBe('A lot just happened.');
  expect(pacer.update(captionAfter(WRITE, CRASH), 10).caption.title).toContain('took over');
});
