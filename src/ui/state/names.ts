/** The subject of a sentence: a server, this tab, a recorded test, or the user. Pure. */

import type { Explanation } from '../../events/reasons.ts';
import { isUserAction } from '../../events/rules.ts';

/** Sid 0 is a tab without a seat. */
export function nameOf({ sid, record }: Pick<Explanation, 'sid'> & Partial<Explanation>): string {
  if (record?.event.type === 'note') return 'The test';
  if (record !== undefined && isUserAction(record.event)) return 'You';
  return sid === 0 ? 'This tab' : `Server ${sid}`;
}
