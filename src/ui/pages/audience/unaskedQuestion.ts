/**
 * The question that the speaker is writing. The tab stores the question until it is asked or
 * cancelled.
 */

import { anyText, shape } from '../../../core/wire/fieldCodec.ts';
import type { StoredValue } from '../../base/util/siteData.ts';
import { storedJson } from '../../base/util/storedJson.ts';

export interface UnaskedQuestion {
  readonly text: string;
  /** One answer per line. */
  readonly lines: string;
}

export const NEW_QUESTION: UnaskedQuestion = { text: '', lines: 'Yes\nNo' };

export const storedQuestion = (room: string): StoredValue<UnaskedQuestion> =>
  storedJson(
    `tabkeeper/${room}/question.1`,
    shape<UnaskedQuestion>({ text: anyText, lines: anyText }),
    'sessionStorage',
  );
