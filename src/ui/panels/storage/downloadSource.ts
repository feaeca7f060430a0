/** Which of this browser's disks Download may save, and what it says about them. Pure. */

import type { Sid } from '../../../core/wire/ids.ts';
import type { TabServer } from '../../../platform/browser/tabServer.ts';
import type { Member } from '../../../room/membership/admin.ts';

export type BrowserDisks = Pick<TabServer, 'storedSids' | 'newerData' | 'seesOtherHistory'>;

interface Server extends BrowserDisks {
  status(): { readonly sid: Sid; readonly serving: boolean };
  members(): readonly Pick<Member, 'isSelf' | 'hasDiverged'>[];
}

/**
 * The other disks that may have writes that this server has missed. There are none if its data differs from the room's,
 * because that is then the data to keep.
 */
export function listOtherDisks(server: Server): readonly number[] {
  const { sid, serving } = server.status();
  const hasOwnData =
    server.newerData !== null ||
    server.seesOtherHistory ||
    server.members().some(({ isSelf, hasDiverged }) => isSelf && hasDiverged === true);
  return serving || hasOwnData ? [] : server.storedSids.filter((each) => each !== Number(sid));
}

/**
 * @param newestSid null if no disks were compared, or none is usable
 * @param skippedSids the unusable disks, apart from the saved one
 */
export function describeSource(
  newestSid: number | null,
  isServing: boolean,
  members: readonly Pick<Member, 'kind' | 'disk'>[],
  skippedSids: readonly number[],
): readonly string[] {
  const hasVoterElsewhere = members.some(
    ({ kind, disk }) => kind === 'participant' && (disk === 'elsewhere' || disk === 'unknown'),
  );
  const newestText =
    skippedSids.length === 0
      ? `It is server ${newestSid}’s disk, the newest in this browser.`
      : `It is server ${newestSid}’s disk, the newest usable one in this browser.`;
  return [
    ...(newestSid === null ? [] : [newestText]),
    ...skippedSids.map(
      (sid) => `Server ${sid}’s disk is damaged and was skipped. It may have later writes.`,
    ),
    ...(isServing || !hasVoterElsewhere ? [] : ['Other browsers may have later writes.']),
  ];
}
