import type { Member } from '../../../room/membership/admin.ts';

/** Whether a new tab or frame of this browser can take the seat without replacing another browser's data. */
export const isSeatFree = ({
  kind,
  presence,
  disk,
}: Pick<Member, 'kind' | 'presence' | 'disk'>): boolean =>
  kind === 'participant' &&
  (disk === 'here' || disk === 'none') &&
  (presence === 'absent' || presence === 'closed' || presence === 'crashed');
