/** The second line of an Undo in the menu, which tells similar actions apart. */

import { OPEN_ACL_UNSAFE } from '../../../../core/wire/dataRecords.ts';
import { sizeText } from '../../../base/util/sizeText.ts';
import { dateAndTime, timeOfDay } from '../../../base/util/timeText.ts';
import { previewText } from '../../../views/znodes/contentViews.ts';
import { hasExtraReaders } from '../subtree/permissions.ts';
import type { Undo } from './undo.ts';

export function describeUndo({ kind, change: [edit], atMs }: Undo): string {
  const parts = atMs === undefined ? [] : [timeText(atMs)];
  if (kind === 'save' && edit?.kind === 'set') {
    // Others may see the screen, so quote only a value that everyone could read.
    const isPublic = !hasExtraReaders(OPEN_ACL_UNSAFE, edit.afterAcl ?? []);
    const size = sizeText(edit.after?.length ?? 0);
    parts.push(isPublic ? `Restores “${previewText(edit.after)}”` : `Restores ${size}`);
  }
  return parts.join(' · ');
}

const timeText = (atMs: number): string =>
  new Date(atMs).toDateString() === new Date().toDateString() ? timeOfDay(atMs) : dateAndTime(atMs);
