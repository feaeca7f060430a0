/**
 * SVG snapshots of the message symbols, and of the sequence for a recorded start of three tabs.
 * `UPDATE_PICTURES=1` rewrites them in `test/pictures`, where they can be viewed in a browser and
 * reviewed like code.
 */

import { readFileSync, writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { recordFromJson } from '../../../src/events/eventCodec.ts';
import { Membership } from '../../../src/events/membership.ts';
import { Timeline } from '../../../src/events/timeline.ts';
import { MESSAGE_KINDS } from '../../../src/events/messages.ts';
import type { ProbeRecord } from '../../../src/core/ports/probe.ts';
import type { Palette } from '../../../src/ui/messages/drawSequence.ts';
import { rowsAsSvg } from '../../../src/ui/messages/exportSequence.ts';
import { filterRows } from '../../../src/ui/messages/sequenceFilter.ts';
import { lanesOf, SequenceLayout, type Spacing } from '../../../src/ui/messages/sequenceLayout.ts';
import { MARKS } from '../../../src/ui/state/marks.ts';
import { unwatched } from '../../../src/ui/scheduling/longWork.ts';

const UPDATE = process.env['UPDATE_PICTURES'] === '1';
const FOLDER = new URL('../../pictures/', import.meta.url);

const WIDTH = 900;
const REM = 16;
const LINE = 28;
const PIXELS_PER_MS = 1;
const GROUND = '#f6f7f9';
/** The light colours of the page. */
const PALETTE: Palette = {
  text: '#161b24',
  quiet: '#4b5668',
  line: '#d4dae3',
  accent: '#1e55c7',
  raised: '#eef1f5',
  ground: GROUND,
  kinds: {
    vote: '#5d3fb0',
    sync: '#8a2a86',
    request: '#0a6a78',
    proposal: '#8a4b00',
    ack: '#0b6b3e',
    commit: '#1e55c7',
    ping: '#4b5668',
  },
};

/** One element per line, so that diffs are readable. */
function compare(name: string, svg: string): void {
  const file = new URL(name, FOLDER);
  const drawn = `${svg.replaceAll('><', '>\n<')}\n`;
  if (UPDATE) writeFileSync(file, drawn);
  else expect(drawn).toBe(readFileSync(file, 'utf8'));
}

function recorded(name: string): readonly ProbeRecord[] {
  const lines = readFileSync(new URL(name, FOLDER), 'utf8').trim().split('\n');
  return lines.map((line) => recordFromJson(JSON.parse(line)));
}

test('each message type keeps its mark', () => {
  const marks = MESSAGE_KINDS.map((kind, index) => {
    const { word, hollow, path } = MARKS[kind];
    const color = PALETTE.kinds[kind];
    const fill = hollow ? `fill="none" stroke="${color}" stroke-width="2"` : `fill="${color}"`;
    const y = 20 + 32 * index;
    return (
      `<path d="${path(10)}" transform="translate(20 ${y})" ${fill}/>` +
      `<text x="44" y="${y + 5}" fill="${PALETTE.text}">${word}</text>`
    );
  });
  const height = 8 + 32 * marks.length;
  compare(
    'marks.svg',
    `<svg xmlns="http://www.w3.org/2000/svg" width="160" height="${height}">` +
      `<rect width="160" height="${height}" fill="${GROUND}"/>${marks.join('')}</svg>`,
  );
});

/** The start of three tabs: votes, epochs, synchronisation, the first write. */
async function start(spacing: Spacing, width = WIDTH, names = true): Promise<string> {
  const timeline = new Timeline({ self: 1, membership: Membership.ofCount(3) });
  for (const record of recorded('start.jsonl')) {
    timeline.add({ sid: record.sid, records: [record], missedCount: 0 });
  }
  const sids = timeline.sids.filter((sid) => sid > 0);
  const rows = filterRows(timeline, {
    kinds: new Set(MESSAGE_KINDS.filter((kind) => kind !== 'ping')),
    marks: true,
    details: true,
    sids: new Set(sids),
    session: '',
    path: '',
  });
  const layout = new SequenceLayout(rows, spacing, LINE, PIXELS_PER_MS);
  const lanes = lanesOf(sids, width, 5 * REM);
  const { file, isWhole } = await rowsAsSvg(
    (top, height) => ({
      rows,
      layout,
      lanes,
      width,
      top,
      height,
      rem: REM,
      palette: PALETTE,
      selectedId: null,
      startMs: rows[0]?.atMs ?? 0,
      untilMs: Infinity,
      names,
      membership: null,
    }),
    0,
    unwatched,
  );
  expect(isWhole).toBe(true);
  return file.text();
}

test('the picture of three starting tabs stays the same: votes, epochs, synchronisation, the first write', async () => {
  compare('start.svg', await start('order'));
});

test('the picture to scale shows only the labels that fit, and no arrow crosses them', async () => {
  compare('startToScale.svg', await start('time'));
});

test('labels in everyday words end with an ellipsis when they do not fit', async () => {
  const svg = await start('order', 600, false);
  const texts = [...svg.matchAll(/<text[^>]*>([^<]*)</g)].map(([, text]) => text);
  expect(texts).toContainEqual(expect.stringMatching(/^here is .*…$/));
  expect(texts).not.toContain('here');
});
