/** Prints what a tab's views say, for the transcripts of explanations. */

import { OpCode } from '../../../../src/core/wire/opCodes.ts';
import { buildReplay } from '../../../../src/events/narration/replay/buildReplay.ts';
import type { Evidence, Replay } from '../../../../src/events/narration/replay/replay.ts';
import { findLandmarks } from '../../../../src/events/narration/sentences/landmarks.ts';
import { drawLogs, readViews } from './fateClaims.ts';
import { readRows } from './rowClaims.ts';
import type { WatchedRoom } from './watchedRoom.ts';
import { wordExplanation } from '../../../../src/events/narration/sentences/explanationText.ts';
import { describeAdvice } from '../../../../src/ui/views/headline/healthMessage.ts';

const PHONE_REM = 21;

const indent = (lines: readonly string[]) => lines.map((line) => `  ${line}`);

const section = (title: string, lines: readonly string[]) =>
  lines.length === 0 ? [] : [title, ...indent(lines)];

const join = (text: string, detail: string) => (detail === '' ? text : `${text} | ${detail}`);

function printEvidence(evidence: Evidence): readonly string[] {
  if (evidence.kind === 'votes') return [evidence.heading];
  const note = evidence.kind === 'logs' ? evidence.reason : evidence;
  return note === undefined ? [] : [join(note.heading, note.text)];
}

const printReplay = ({ title, summary, steps, caveats }: Replay) =>
  section(`Replay: ${join(title, summary)}`, [
    ...steps.flatMap((step) => [
      join(step.title, step.detail),
      ...indent(printEvidence(step.evidence)),
    ]),
    ...caveats,
  ]);

/** Leaves out the events up to `fromMs`. `headlines` are those that the tab has shown on the way. */
export function printScreen(
  room: WatchedRoom,
  viewer: number,
  fromMs: number,
  headlines: readonly string[],
): readonly string[] {
  const page = room.page(viewer);
  const { headline, caption, cards, snapshot } = page.read();
  const notice = describeAdvice(snapshot)?.trouble?.text;
  const isNew = ({ atMs }: { atMs: number }) => atMs > fromMs;
  const rows = readRows(room, viewer).filter(isNew);
  const candidates = caption.comparison?.candidates.map(({ leader }) => leader) ?? [];
  return [
    ...section('On the way', headlines.at(-1) === headline ? headlines.slice(0, -1) : headlines),
    ...section('Headline', [headline]),
    ...section('Notice', notice === undefined ? [] : [notice]),
    ...section('Why?', [
      ...(caption.why === undefined ? [] : [caption.why]),
      ...(candidates.length === 0 ? [] : [`Candidates: ${candidates.join(', ')}`]),
      ...(caption.reasons ?? []).map((why) => `Details: ${wordExplanation(why).sentence}`),
    ]),
    ...section(
      'Cards',
      cards.map(({ sid, role, label, line }) => `${sid} ${join(role ?? label, line)}`),
    ),
    ...section(
      'Marks',
      findLandmarks(page.timeline.explained, viewer)
        .filter(isNew)
        .map(({ label }) => label),
    ),
    ...section(
      'Events',
      rows.flatMap(({ text, detail, lines }) => [
        join(text, detail),
        ...indent(lines.map((line) => line.text)),
      ]),
    ),
    ...rows.flatMap(({ replay, kind }) =>
      replay && kind !== 'write' && replay.kind !== 'write'
        ? printReplay(buildReplay(page.timeline, replay))
        : [],
    ),
  ];
}

export function findLastWrite({ history }: WatchedRoom) {
  const write = history
    .list('proposed')
    .findLast(
      ({ txnType, paths }) =>
        (txnType !== OpCode.createSession && txnType !== OpCode.closeSession) || paths?.length,
    );
  if (write === undefined) throw new Error('Nothing has been written');
  return write.zxid;
}

/** What each view says about the room's last write. */
export function printLastWrite(room: WatchedRoom, viewer: number): readonly string[] {
  const zxid = findLastWrite(room);
  const page = room.page(viewer);
  const screen = page.read();
  if (!drawLogs(screen, PHONE_REM).zxids.includes(zxid))
    throw new Error('The logs on a phone do not show the last write');
  const { cells, tooltips, events, messages } = readViews(room, viewer, [])(zxid);
  return [
    ...section('Headline', [screen.headline]),
    ...section('Logs', [...cells, ...tooltips]),
    ...section('Events', events),
    ...section('Messages', messages),
    ...printReplay(buildReplay(page.timeline, { kind: 'write', zxid, atMs: Infinity })),
  ];
}
