/** Exports the sequence as an SVG picture, or its events as JSON lines. */

import { formatFilmRecord } from '../../events/film/film.ts';
import type { TimelineRow } from '../../events/rows.ts';
import { TextFile } from '../util/textFile.ts';
import { inTurns } from '../scheduling/inTurns.ts';
import type { LongWork } from '../scheduling/longWork.ts';
import { rowByRow, type Sheet } from './drawSequence.ts';
import { SvgPen } from './pen.ts';

/** Height limit in pixels. Programs open taller pictures only slowly. */
const MAX_SVG_HEIGHT = 40_000;
/** The height of the servers' names above the first row. */
const HEAD_REM = 2;

export async function rowsAsSvg(
  sheetOf: (top: number, height: number) => Sheet,
  top: number,
  work: LongWork,
): Promise<{ readonly file: Blob; readonly isWhole: boolean }> {
  const all = sheetOf(0, 0);
  const isWhole = all.layout.height <= MAX_SVG_HEIGHT;
  const from = isWhole ? 0 : top;
  const height = Math.ceil(Math.min(MAX_SVG_HEIGHT, all.layout.height - from));
  const pen = new SvgPen();
  await inTurns(rowByRow(pen, sheetOf(from, height)), work, () => undefined);
  const headHeight = HEAD_REM * all.rem;
  for (const sid of all.lanes.sids) {
    pen.text(`Server ${sid}`, [all.lanes.x(sid), -headHeight / 2], {
      color: all.palette.text,
      size: all.rem,
      align: 'middle',
      bold: true,
      mono: false,
    });
  }
  return { file: pen.file(all.width, height, headHeight, all.palette.ground), isWhole };
}

export async function rowsAsJsonLines(
  rows: readonly TimelineRow[],
  work: LongWork,
): Promise<{ readonly file: Blob; readonly count: number }> {
  const records = rows
    .flatMap((row) => (row.type === 'mark' ? [row.record] : [row.sent, row.received]))
    .filter((record) => record !== null)
    .sort((one, other) => one.timeMs - other.timeMs);
  const file = new TextFile();
  let count = 0;
  await inTurns(records, work, (record) => {
    const line = formatFilmRecord(record);
    if (line === null) return;
    file.add(`${line}\n`);
    count += 1;
  });
  return { file: file.blob('application/x-ndjson'), count };
}
