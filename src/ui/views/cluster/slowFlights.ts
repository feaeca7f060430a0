/** In slow motion: the messages that are really on their way, and the pill of each. Pure. */

import { epochOf } from '../../../core/wire/ids.ts';
import { PacketType } from '../../../core/wire/quorumPackets.ts';
import { isRare, SLOW_MESSAGE_MS, SLOW_VOTE_MS } from '../../../events/recording/index.ts';
import { findMessageEvent, formatMessageLabel } from '../../../events/narration/index.ts';
import {
  findIndexAtTime,
  type MessageRow,
  MIN_EVENT_GAP_MS,
  type TimelineRow,
} from '../../../events/model/index.ts';
import { angleOf, distanceToSegment, pairsOf, pointAt, splitPath } from './geometry.ts';
import {
  type MovingPill,
  planFlight,
  planFlightBeside,
  type Route,
  sizeOfPill,
  type Space,
} from './labelLayout.ts';
import type { ServerBox } from './layout.ts';

/**
 * A pill waits this long at its receiver for the event that reports its arrival, and then fades.
 */
export const LINGER_MS = 500;
/** Messages that are sent within this time share a pill, as DIFF and NEWLEADER do. */
const TOGETHER_MS = 250;

export interface SlowFlight {
  /** The first of the messages that share this pill. */
  readonly row: MessageRow;
  readonly sentMs: number;
  /** Longest first. */
  readonly labels: readonly string[];
}

/** Whether slow motion delays messages of this kind. */
export function isSlowKind(row: MessageRow): boolean {
  const event = findMessageEvent(row);
  return event !== null && isRare(event);
}

export const getDelayMs = ({ kind }: MessageRow): number =>
  kind === 'vote' ? SLOW_VOTE_MS : SLOW_MESSAGE_MS;

function formatLabel(row: MessageRow): string {
  const event = findMessageEvent(row);
  const label = formatMessageLabel(row);
  if (event?.topic !== 'packet') return label;
  const [name = label] = label.split(' ');
  return event.packetType === PacketType.LEADERINFO ? `${name} epoch ${epochOf(event.zxid)}` : name;
}

function isPacket(row: TimelineRow, type: number): row is MessageRow {
  const event = row.type === 'message' ? findMessageEvent(row) : null;
  return event?.topic === 'packet' && event.packetType === type;
}

/**
 * Whether the row is a learner's ACK after UPTODATE. Slow motion does not delay it, because the
 * learner is already up to date.
 */
const answersUpToDate = (row: MessageRow, earlier: readonly TimelineRow[]): boolean =>
  earlier.some(
    (each) =>
      isPacket(each, PacketType.UPTODATE) &&
      each.to === row.from &&
      each.atMs < row.atMs &&
      isPacket(row, PacketType.ACK),
  );

/**
 * Returns the delayed messages that are in flight at `nowMs`. To show a past moment, pass that
 * moment as `untilMs`, so that later events are ignored.
 */
export function findSlowFlights(
  rows: readonly TimelineRow[],
  nowMs: number,
  untilMs = Infinity,
): readonly SlowFlight[] {
  const groups: MessageRow[][] = [];
  const oldestMs = nowMs - SLOW_VOTE_MS - LINGER_MS;
  const until = findIndexAtTime(rows, untilMs + MIN_EVENT_GAP_MS / 2);
  const earlier = rows.slice(findIndexAtTime(rows, oldestMs - SLOW_MESSAGE_MS - LINGER_MS), until);
  for (const row of rows.slice(findIndexAtTime(rows, oldestMs), until)) {
    if (row.type !== 'message' || row.sent === null || !isSlowKind(row)) continue;
    if (row.receivedMs !== null && row.receivedMs <= untilMs) continue;
    if (nowMs - row.atMs > getDelayMs(row) + LINGER_MS || answersUpToDate(row, earlier)) continue;
    const group = groups.find(
      ([first]) =>
        row.kind !== 'vote' &&
        first?.kind === row.kind &&
        first.from === row.from &&
        first.to === row.to &&
        row.atMs - first.atMs < TOGETHER_MS,
    );
    if (group === undefined) groups.push([row]);
    else group.push(row);
  }
  return groups.flatMap((group) => {
    const [row] = group;
    if (row === undefined) return [];
    const first = formatLabel(row);
    const short = row.kind === 'vote' ? [] : first.split(' ', 1);
    return { row, sentMs: row.atMs, labels: [group.map(formatLabel).join(', '), ...short] };
  });
}

/**
 * Plans a slowed flight. Votes cross each other in flight, so each pill keeps to the right of its
 * strand if there is room.
 */
export function planSlowFlight(
  { row, sentMs, labels }: SlowFlight,
  route: Omit<Route, 'labels'> & { readonly aside: number },
  isLabelled: boolean,
  space: Space,
): MovingPill | null {
  const plan = (aside: number): MovingPill | null =>
    planFlight(
      { ...route, aside, labels: isLabelled ? labels : [] },
      sentMs,
      getDelayMs(row),
      [],
      space,
    );
  if (row.kind !== 'vote' || !isLabelled) return plan(route.aside);
  const angle = angleOf([route.from, route.to]);
  const { width, height } = sizeOfPill(labels[0] ?? null);
  const lane = (Math.abs(Math.sin(angle)) * width + Math.abs(Math.cos(angle)) * height) / 2;
  const pill = plan(route.aside + lane);
  return pill?.label ? pill : plan(route.aside);
}

/**
 * Plans a slowed flight for a link that is too short for a label. If the only free space is nearer
 * to another link, the label names the message's servers.
 */
export function planSlowFlightBeside(
  route: Route & { readonly from: ServerBox; readonly to: ServerBox },
  sentMs: number,
  servers: readonly ServerBox[],
  space: Space,
): MovingPill | null {
  const { from, to } = route;
  const pill = planFlightBeside(route, sentMs, space);
  if (pill === null) return null;
  const middle = pointAt(pill.path, 0.5);
  const own = Math.min(
    ...splitPath(route.line ?? [from, to]).map((part) => distanceToSegment(middle, part)),
  );
  const isAmbiguous = pairsOf(
    servers.filter((box) => box.place === undefined || box === from || box === to),
  )
    .filter((link) => !(link.includes(from) && link.includes(to)))
    .some((link) => distanceToSegment(middle, link) <= own);
  if (!isAmbiguous) return pill;
  const labels = route.labels.map((label) => `${from.sid}→${to.sid}: ${label}`);
  return planFlightBeside({ ...route, labels }, sentMs, space);
}
