/** The screens that a room supports, and its layouts on them. */

import { layOutRoom } from '../../../../../src/ui/views/cluster/roomLayout.ts';
import type { KeptPlaces } from '../../../../../src/ui/views/cluster/observerPlaces.ts';
import { divideHeight } from '../../../../../src/ui/views/workspace/heights.ts';

const NARROW = { isNarrow: true, isShort: false, hasWindow: true };
const WIDE = { isNarrow: false, isShort: true, hasWindow: true };

/** The cluster's panel below the headline, in rem. */
export const SMALL_SCREENS = [
  { name: '1366×650', ...WIDE, width: 53.8, height: 28.5, isShort: false, hasWindow: false },
  { name: 'a projector', ...WIDE, width: 67.6, height: 22.6 },
  { name: 'a projector with the side panel', ...WIDE, width: 43.4, height: 22.6, hasWindow: false },
  { name: '911×433', ...WIDE, width: 56, height: 18 },
  { name: '640×900', ...NARROW, width: 39.3, height: 46 },
  { name: '500×650', ...NARROW, width: 30.5, height: 29.2 },
  { name: '375×630', ...NARROW, width: 23.4, height: 28.2 },
];

export const SCREENS = [
  ...SMALL_SCREENS,
  { name: '1366×681', ...WIDE, width: 53.8, height: 30.4, isShort: false, hasWindow: false },
  { name: '1920×1080', ...WIDE, width: 76.2, height: 55.3, isShort: false, hasWindow: false },
];

export const range = (count: number, first = 1): number[] =>
  Array.from({ length: count }, (_, index) => first + index);

export interface Room {
  readonly voters: readonly number[];
  readonly observers: readonly number[];
  readonly self?: number | undefined;
  readonly wantsBallots?: boolean;
  readonly hasSpectators?: boolean;
  readonly corner?: { width: number; height: number };
}

export function findArea(screen: (typeof SCREENS)[number], voterCount: number) {
  const { diagram } = divideHeight({ ...screen, voterCount, logRowCount: voterCount });
  return { width: screen.width, height: diagram };
}

export const layOutOn = (screen: (typeof SCREENS)[number], room: Room, kept?: KeptPlaces) =>
  layOutRoom(
    {
      area: findArea(screen, room.voters.length),
      lineCount: 1,
      clients: [],
      corner: { width: 0, height: 0 },
      ...room,
    },
    room.hasSpectators ?? false,
    kept,
  );
