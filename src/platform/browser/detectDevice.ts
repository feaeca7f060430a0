/** Guesses the kind of device that this page runs on. Only for a label on its server's card, and for advice. */

import type { Device } from '../../room/membership/devices.ts';

/** In order, because iOS also says "Mac OS X", and Android also says "Linux". */
const PATTERNS: readonly (readonly [RegExp, Device])[] = [
  [/iPhone/, 'iPhone'],
  [/iPad/, 'iPad'],
  [/Android/, 'Android'],
  [/CrOS/, 'Chromebook'],
  [/Macintosh/, 'Mac'],
  [/Windows/, 'Windows'],
  [/Linux/, 'Linux'],
];

/** In CSS pixels, every iPhone is narrower than this, and every iPad is wider. */
const MIN_TABLET_WIDTH = 600;

export function detectDevice(
  { userAgent, maxTouchPoints }: Pick<Navigator, 'userAgent' | 'maxTouchPoints'>,
  { width, height }: Pick<Screen, 'width' | 'height'>,
  hasCoarsePointer = false,
): Device | undefined {
  const device = PATTERNS.find(([pattern]) => pattern.test(userAgent))?.[1];
  // Android tablets ask for desktop sites by default. A Linux laptop may have a touchscreen, but not as its main pointer.
  if (device === 'Linux' && maxTouchPoints > 1 && hasCoarsePointer) return 'Android';
  // Safari has a Mac's user agent when it asks for desktop sites, as it does by default on an iPad.
  if (device !== 'Mac' || maxTouchPoints <= 1) return device;
  return Math.min(width, height) < MIN_TABLET_WIDTH ? 'iPhone' : 'iPad';
}

export const detectOwnDevice = (): Device | undefined =>
  detectDevice(navigator, screen, matchMedia('(pointer: coarse)').matches);
