/** Draws the visible rows of a sequence: lanes, arrows, marks and their labels. */

import {
  getFlightTimes,
  type MarkRow,
  type MessageRow,
  type TimelineRow,
} from '../../events/rows.ts';
import type { Membership } from '../../events/membership.ts';
import { type MessageKind, messageName, isMessage } from '../../events/messages.ts';
import { describeMarkRow, formatMessageLabel } from '../../events/messageLabels.ts';
import type { Sentence } from '../../events/sentence.ts';
import { zxidToString } from '../../core/wire/ids.ts';
import { PacketType } from '../../core/wire/quorumPackets.ts';
import { barMark, MARKS } from '../state/marks.ts';
import { type Box, LabelSpace } from './labelSpace.ts';
import type { Pen, TextStyle } from './pen.ts';
import { requestText } from './requestFacts.ts';
import type { Lanes, SequenceLayout } from './sequenceLayout.ts';
import { cutToWidth, textWidth } from '../util/textWidth.ts';

export interface Palette {
  readonly text: string;
  readonly quiet: string;
  readonly line: string;
  readonly accent: string;
  readonly raised: string;
  /** The page's background. Labels are drawn on it, so that no line runs through them. */
  readonly ground: string;
  readonly kinds: Readonly<Record<MessageKind, string>>;
}

export interface Sheet {
  readonly rows: readonly TimelineRow[];
  readonly layout: SequenceLayout;
  readonly lanes: Lanes;
  readonly width: number;
  /** The part to draw. */
  readonly top: number;
  readonly height: number;
  readonly rem: number;
  readonly palette: Palette;
  readonly selectedId: number | null;
  readonly startMs: number;
  /** The shown moment. Later rows are pale. */
  readonly untilMs: number;
  /** Whether to show ZooKeeper's names and the times instead of everyday words. */
  readonly names: boolean;
  /** Null if unknown. */
  readonly membership: Membership | null;
}

/** A visible row with its position. */
interface Drawn {
  readonly row: TimelineRow;
  readonly y: number;
  readonly endY: number;
  readonly sentence: Sentence | null;
}

/** The labels' font size. */
const SIZE_REM = 0.75;
const HALF_LINE_REM = 0.5;
/** Distance between a mark and its label. */
const LABEL_DISTANCE_REM = 0.7;
const CELL_REM = 0.25;
/** Distance between the first later row and the line above it. */
const LATER_REM = 0.6;
const LATER_OPACITY = 0.65;

export function drawSequence(pen: Pen, sheet: Sheet): void {
  const rows = rowByRow(pen, sheet);
  while (rows.next().done !== true);
}

/**
 * Draws one row for each step of the generator, so that a large picture can be drawn with pauses. Labels come last and
 * only where there is space. With the spacing to scale, rows can overlap until the user zooms in.
 */
export function* rowByRow(pen: Pen, sheet: Sheet): Generator<void> {
  const { lanes, top, height, palette, rem, width } = sheet;
  const space = new LabelSpace(width, top, height, CELL_REM * rem);
  const rows: Drawn[] = [];
  for (const drawn of visibleRows(sheet)) {
    rows.push(drawn);
    yield;
  }
  const chosen = rows.find(({ row }) => row.id === sheet.selectedId);
  if (chosen !== undefined) highlight(pen, sheet, chosen);
  for (const sid of lanes.sids) {
    const x = lanes.x(sid);
    pen.line([x, 0], [x, height], { color: palette.line, width: 2, dashes: [] });
  }
  for (const drawn of rows) {
    if (drawn.row.type === 'message') drawArrow(pen, sheet, space, drawn.row, drawn);
    else drawMark(pen, sheet, space, drawn.row, drawn);
    yield;
  }
  for (const turns of [true, false]) {
    for (const drawn of rows) {
      if ((drawn.sentence?.weight === 'turn') !== turns) continue;
      if (drawn.row.type === 'message') labelArrow(pen, sheet, space, drawn.row, drawn);
      else labelMark(pen, sheet, space, drawn.row, drawn);
      labelTime(pen, sheet, space, drawn);
      yield;
    }
  }
  coverLater(pen, sheet, rows);
}

/** Covers all rows after the shown moment. */
function coverLater(
  pen: Pen,
  { untilMs, width, height, palette, rem }: Sheet,
  rows: readonly Drawn[],
): void {
  const later = rows.find(({ row }) => row.atMs > untilMs);
  if (later === undefined) return;
  const top = later.y - LATER_REM * rem;
  pen.fill({ left: 0, right: width, top, bottom: height }, palette.ground, LATER_OPACITY);
  pen.line([0, top], [width, top], { color: palette.accent, width: 2, dashes: [] });
}

function* visibleRows({ rows, layout, top, height, membership }: Sheet): Generator<Drawn> {
  const { from, to } = layout.visible(top, height);
  for (let index = from; index < to; index++) {
    const row = rows[index];
    if (row === undefined) continue;
    const { y, endY } = layout.ends(index);
    const sentence = row.type === 'mark' ? describeMarkRow(row.record, membership) : null;
    yield { row, y: y - top, endY: endY - top, sentence };
  }
}

function highlight(pen: Pen, { width, palette, rem }: Sheet, { y, endY }: Drawn): void {
  const middle = (y + endY) / 2;
  const half = Math.max(1.3 * rem, endY - y + rem) / 2;
  pen.fill({ left: 0, right: width, top: middle - half, bottom: middle + half }, palette.raised);
}

/** The box of a label whose start, end or middle is at a point. */
function boxOf(
  [x, y]: readonly [number, number],
  align: TextStyle['align'],
  width: number,
  rem: number,
): Box {
  const left = align === 'start' ? x : align === 'end' ? x - width : x - width / 2;
  return {
    left,
    right: left + width,
    top: y - HALF_LINE_REM * rem,
    bottom: y + HALF_LINE_REM * rem,
  };
}

function labelTime(pen: Pen, sheet: Sheet, space: LabelSpace, drawn: Drawn): void {
  const { startMs, palette, rem } = sheet;
  if (!sheet.names) return;
  const at = [4.6 * rem, drawn.y] as const;
  const box = boxOf(at, 'end', TIMES_REM * rem, rem);
  if (!space.isFree(box)) return;
  space.take(box);
  pen.text(`+${(drawn.row.atMs - startMs).toFixed(1)}`, at, {
    color: palette.quiet,
    size: SIZE_REM * rem,
    align: 'end',
    bold: false,
    mono: true,
  });
}

function drawArrow(
  pen: Pen,
  { lanes, palette, rem }: Sheet,
  space: LabelSpace,
  row: MessageRow,
  { y, endY }: Drawn,
): void {
  const color = palette.kinds[row.kind];
  const fromX = lanes.x(row.from);
  const endX = endOf(row, lanes);
  const known = isKnown(row);
  const dashes = row.sent === null ? [2, 4] : known ? [] : [6, 4];
  pen.line([fromX, y], [endX, endY], { color, width: 1.5, dashes });
  if (known) drawHead(pen, color, fromX, y, endX, endY, rem);
  const mark = MARKS[row.kind];
  pen.mark(mark.path(0.3 * rem), [fromX, y], color, mark.hollow);
  space.takeLine([fromX, y], [endX, endY]);
  space.take(around(fromX, y, 0.3 * rem));
  if (known) space.take(around(endX, endY, 0.2 * rem));
}

const isKnown = (row: MessageRow): boolean => getFlightTimes(row).receivedMs !== null;

/** The arrow's end. A message with an unknown receipt gets a shorter arrow. */
function endOf(row: MessageRow, lanes: Lanes): number {
  const fromX = lanes.x(row.from);
  return fromX + (lanes.x(row.to) - fromX) * (isKnown(row) ? 1 : 0.6);
}

const around = (x: number, y: number, radius: number): Box => ({
  left: x - radius,
  right: x + radius,
  top: y - radius,
  bottom: y + radius,
});

/** Labels an arrow in its middle, where the label interrupts the line. */
function labelArrow(
  pen: Pen,
  sheet: Sheet,
  space: LabelSpace,
  row: MessageRow,
  { y, endY }: Drawn,
): void {
  const { lanes, palette, rem } = sheet;
  const size = SIZE_REM * rem;
  const [fromX, endX] = [lanes.x(row.from), endOf(row, lanes)];
  const middle = [(fromX + endX) / 2, (y + endY) / 2] as const;
  const boxFor = (text: string): Box =>
    boxOf(middle, 'middle', textWidth(text, size) + 0.5 * rem, rem);
  if (!space.isFree(boxFor(row.kind))) return;
  const most = Math.abs(endX - fromX) - 3 * rem;
  const text = labelsOf(row, sheet.names, most, size).find((each) => space.isFree(boxFor(each)));
  if (text === undefined) return;
  space.take(boxFor(text));
  pen.fill(boxFor(text), row.id === sheet.selectedId ? palette.raised : palette.ground);
  const color = palette.kinds[row.kind];
  pen.text(text, middle, { color, size, align: 'middle', bold: false, mono: false });
}

/** Cut between two words: the beginning of a zxid says nothing. */
function wholeWords(text: string, most: number, size: number): string {
  const cut = cutToWidth(text, most, size);
  const end = cut.lastIndexOf(' ');
  return cut === text || end < 0 ? cut : `${cut.slice(0, end)}…`;
}

/** The possible labels of an arrow, the best first. */
function labelsOf(row: MessageRow, names: boolean, most: number, size: number): readonly string[] {
  if (!names) return [wholeWords(formatMessageLabel(row), most, size)];
  const label = labelOf(row);
  const [name = label] = label.split(' ', 1);
  // A path can be cut, but the start of a zxid alone would be useless.
  const whole = row.kind === 'request' ? cutToWidth(label, most, size) : label;
  return textWidth(whole, size) <= most ? [whole, name] : [name];
}

function drawHead(
  pen: Pen,
  color: string,
  fromX: number,
  y: number,
  endX: number,
  endY: number,
  rem: number,
): void {
  const angle = Math.atan2(endY - y, endX - fromX);
  const size = 0.55 * rem;
  const corner = (turn: number): string =>
    `${(-size * Math.cos(angle + turn)).toFixed(2)} ${(-size * Math.sin(angle + turn)).toFixed(2)}`;
  pen.mark(`M0 0L${corner(0.4)}L${corner(-0.4)}Z`, [endX, endY], color, false);
}

/** The width of the times on the left, which are shown together with ZooKeeper's names. */
const TIMES_REM = 5;
export const timesWidth = (names: boolean, rem: number): number => (names ? TIMES_REM * rem : 0);
/** Labels that would be cut to less than this are left out. */
const MIN_LABEL_CHARACTERS = 12;
const MAX_LABEL_REM = 27;

function drawMark(
  pen: Pen,
  { lanes, palette, rem }: Sheet,
  space: LabelSpace,
  { sid }: MarkRow,
  { y, sentence }: Drawn,
): void {
  const isTurn = sentence?.weight === 'turn';
  const radius = (isTurn ? 0.4 : 0.25) * rem;
  const color = isTurn ? palette.accent : palette.quiet;
  pen.mark(barMark(radius), [lanes.x(sid), y], color, false);
  space.take(around(lanes.x(sid), y, radius));
}

/** Labels a mark on the side with more space. */
function labelMark(
  pen: Pen,
  sheet: Sheet,
  space: LabelSpace,
  { id, sid }: MarkRow,
  { y, sentence }: Drawn,
): void {
  if (sentence === null) return;
  const { lanes, palette, rem, width } = sheet;
  const [size, x] = [SIZE_REM * rem, lanes.x(sid)];
  const bold = sentence.weight === 'turn';
  const half = HALF_LINE_REM * rem;
  const places = ([1, -1] as const).map((direction) => {
    const startX = x + direction * LABEL_DISTANCE_REM * rem;
    const end = direction === 1 ? width : timesWidth(sheet.names, rem);
    return { direction, startX, free: space.reach(startX, direction, end, y - half, y + half) };
  });
  if (x >= width * 0.6) places.reverse();
  const wanted = Math.min(MAX_LABEL_REM * rem, textWidth(sentence.text, size, bold));
  const place =
    places.find(({ free }) => free >= wanted) ?? places.sort((a, b) => b.free - a.free)[0];
  if (place === undefined) return;
  const text = cutToWidth(sentence.text, Math.min(MAX_LABEL_REM * rem, place.free), size, bold);
  if (text.length < Math.min(MIN_LABEL_CHARACTERS, sentence.text.length)) return;
  const align = place.direction === 1 ? 'start' : 'end';
  const at = [place.startX, y] as const;
  const box = boxOf(at, align, textWidth(text, size, bold), rem);
  space.take(box);
  pen.fill(box, id === sheet.selectedId ? palette.raised : palette.ground);
  pen.text(text, at, {
    color: bold ? palette.text : palette.quiet,
    size,
    align,
    bold,
    mono: false,
  });
}

/** `PROPOSAL 0x100000003`, `REQUEST create /color`, `vote for 3`. */
export function labelOf(row: MessageRow): string {
  const event = (row.sent ?? row.received)?.event;
  if (event === undefined || !isMessage(event)) return row.kind;
  const name = messageName(event);
  if (event.topic !== 'packet') return name;
  if (event.packetType === PacketType.REQUEST && event.data !== null) {
    return `${name} ${requestText(event.data)}`.trimEnd();
  }
  return event.zxid > 0n ? `${name} ${zxidToString(event.zxid)}` : name;
}

/** The text of a row for screen readers. */
export function rowText(row: TimelineRow): string {
  if (row.type === 'mark') return `Server ${row.sid}: ${describeMarkRow(row.record)?.text ?? ''}`;
  const { sentMs, receivedMs } = getFlightTimes(row);
  const took =
    receivedMs === null
      ? 'its receipt was not told'
      : `took ${(receivedMs - sentMs).toFixed(2)} ms`;
  return `${labelOf(row)}, from server ${row.from} to ${row.to}, ${took}`;
}
