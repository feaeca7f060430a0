/** A lab run with `sasl=on`. */

import { expect, test } from 'vitest';
import { isMessage } from '../../../../src/events/model/timeline/messages.ts';
import { messageName } from '../../../../src/events/narration/sentences/messageLabels.ts';
import { formatRun } from '../../../../src/inspect/runs/formatRun.ts';
import { Playback } from '../../../../src/extras/lab/playback.ts';
import { parseRun } from '../../../../src/extras/lab/runText.ts';

const runText = (settings: string): string =>
  `tabkeeper run 1\nensemble 3 seed=7${settings}\n@0 #0 start 1 2 3\n`;

function messageNames(text: string): ReadonlySet<string> {
  const names = new Set<string>();
  const playback = new Playback(parseRun(text), {
    record: ({ event }) => {
      if (isMessage(event)) names.add(messageName(event));
    },
    client: () => {},
  });
  playback.playUntil(1_000);
  return names;
}

test('shows the handshake before the servers synchronize, and other runs do not', () => {
  const names = [...messageNames(runText(' sasl=on'))];
  expect(names.filter((name) => /SASL|UPTODATE/.test(name))).toEqual([
    'SASL start',
    'SASL challenge',
    'SASL response',
    'SASL success',
    'UPTODATE',
  ]);
  expect(messageNames(runText(''))).not.toContain('SASL start');
});

test('keeps the setting in its text, and refuses other values', () => {
  expect(formatRun(parseRun(runText(' sasl=on')))).toBe(runText(' sasl=on'));
  expect(() => parseRun(runText(' sasl=yes'))).toThrow('sasl must be on or off');
});
