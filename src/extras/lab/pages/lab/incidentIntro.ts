/**
 * The headline for a run that was opened with "Try in the lab" on the Inspect page. The link to
 * such a run ends in `&incident=<cause>`.
 */

import type { HeadlineMessage } from '../../../../events/narration/index.ts';

const TITLES: ReadonlyMap<string, string> = new Map([
  ['slowDisk', 'Press Play to slow down a disk, as in the incident.'],
  ['fullDisk', 'Press Play to fill up a disk, as in the incident.'],
  ['pause', 'Press Play to freeze a server, as in the incident.'],
  ['cutLink', 'Press Play to cut the network, as in the incident.'],
  ['overlappingRestarts', 'Press Play to restart the servers, as in the incident.'],
  ['expiredSession', 'Press Play to let a session expire, as in the incident.'],
  ['twoOwners', 'Press Play to freeze the owner of a lock, as in the incident.'],
]);

/** Null unless the URL fragment names a cause that the lab can reproduce. */
export function readIncidentIntro(fragment: string): HeadlineMessage | null {
  const title = TITLES.get(/&incident=(\w+)/.exec(fragment)?.[1] ?? '');
  if (title === undefined) return null;
  return {
    title,
    detail: 'Alice stands in for your application: she holds /lock and keeps writing to /load.',
  };
}
