/** Short texts for the absence of servers that only logs tell about. Pure. */

import type { Absence } from '../util/memberText.ts';

export const LOGS_ABSENCE: Readonly<Record<Absence, readonly [string, string]>> = {
  absent: ['Not known: no log tells', 'not known'],
  here: ['Not known: no log tells', 'not known'],
  closed: ['Stopped', 'stopped'],
  crashed: ['Ended without a word', 'ended'],
  silent: ['Not answering', 'no answer'],
  cutOff: ['Cut off', 'cut off'],
  elsewhere: ['Not known: no log tells', 'not known'],
};
