/** What a row of the tree shows beside its znode's name. */

import { sessionId } from '../../../../core/wire/ids.ts';
import { VIEWER_ID } from '../../../../events/recording/index.ts';
import type { SessionSource } from '../../../state/roomSessions.ts';
import { shortSessionText } from '../../../state/sessionOwners.ts';
import type { RowSummary } from '../../../views/znodes/treeRows.ts';
import { describeLag } from '../marks/replicas.ts';
import type { RoomMarks } from '../marks/roomMarks.ts';
import type { Preview } from './previews.ts';

export interface RowSources {
  readonly sessions?: SessionSource;
  readonly marks: () => RoomMarks;
  readonly unsaved?: { has(path: string): boolean };
}

export function summarizeRow(
  { text: preview, stat }: Preview,
  { sessions, marks }: RowSources,
): RowSummary {
  if (stat === null) return { preview, tag: 'no access' };
  const lag = describeLag(marks().replicas, stat);
  const { ephemeralOwner: id } = stat;
  if (id === 0n) return { preview, lag };
  const owner = sessions?.owners.of(id);
  const page = owner?.sid === VIEWER_ID ? 'a viewer' : `tab ${owner?.sid}`;
  const name = owner?.kind === 'page' ? page : `session ${shortSessionText(id)}`;
  return { preview, lag, tag: `ephemeral · ${name}`, expiry: marks().expiryOf(sessionId(id)) };
}
