/** Short texts for a server's role, its absence and this tab's link to it. Pure. */

import type { Member } from '../../room/membership/admin.ts';

/** Each role has a shape and a word, so that nobody needs to tell it by its colour. */
export const ROLES = {
  LEADING: { shape: '★', word: 'Leading' },
  FOLLOWING: { shape: '●', word: 'Following' },
  OBSERVING: { shape: '◇', word: 'Observing' },
  LOOKING: { shape: '?', word: 'Looking' },
} as const;

/** A longer and a short text for each. */
export const ABSENCE = {
  absent: ['Free', 'free'],
  here: ['Not running', 'off'],
  closed: ['Closed', 'closed'],
  crashed: ['Crashed', 'crashed'],
  silent: ['Not answering (frozen or offline)', 'no answer'],
  cutOff: ['Cut off from here', 'cut off'],
  elsewhere: ['Kept for another browser', 'kept'],
} as const;

export type Absence = keyof typeof ABSENCE;

/** The same for the lab's servers, which are not tabs. */
export const LAB_ABSENCE: Readonly<Record<Absence, readonly [string, string]>> = {
  absent: ['Not started', 'off'],
  here: ['Running', 'running'],
  closed: ['Stopped', 'stopped'],
  crashed: ['Crashed', 'crashed'],
  silent: ['Frozen', 'frozen'],
  cutOff: ['Cut off', 'cut off'],
  elsewhere: ['Not started', 'off'],
};

/** Why a server without a known state is absent. An empty seat belongs to the browser that has its data. */
export const absenceOf = ({ presence, disk }: Pick<Member, 'presence' | 'disk'>): Absence =>
  presence === 'absent' && disk === 'elsewhere' ? 'elsewhere' : presence;
export const absenceText = (absence: Absence): string => ABSENCE[absence][0];

export function linkText({ isSelf, link, presence }: Member): string {
  if (isSelf) return 'this tab';
  if (link === null || (presence !== 'here' && presence !== 'silent')) return '';
  if (link.state !== 'up') return `link ${link.state === 'down' ? 'cut' : link.state}`;
  return carrierWord(link);
}

/** What carries a link that is up: WebRTC, a BroadcastChannel of this browser, or the room server. */
export function carrierWord({
  via,
  relayed,
}: Pick<NonNullable<Member['link']>, 'via' | 'relayed'>): string {
  if (relayed === true) return 'relay';
  return via === 'broadcast' ? 'this browser' : 'direct';
}
