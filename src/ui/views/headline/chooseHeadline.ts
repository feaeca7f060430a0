/** Chooses the headline of every page from one snapshot. Pure. */

import {
  type Caption,
  describeCluster,
  describeOutcome,
  describePhase,
  describeSlowStep,
  explainEmptyDisks,
  type HeadlineMessage,
  joinSentences,
} from '../../../events/narration/index.ts';
import type { PageSnapshot } from '../../snapshot/roomSnapshot.ts';
import { describeAction } from './actionCaption.ts';
import { describeOwnHalt, describeRemedy, describeTrouble } from './healthMessage.ts';
import { describeTransfer, describeUnknown } from './tabCaption.ts';

export interface HeadlineOptions {
  /** A replay's step, or what a lesson or the lab has to say. */
  readonly message?: HeadlineMessage | null | undefined;
  /** What the demo's workers are doing. */
  readonly demoHeadline?: HeadlineMessage | null | undefined;
  /** The headline may then mention steps that pass too quickly to read during playback. */
  readonly isPaused?: boolean;
}

const fromPage = (message: HeadlineMessage | null | undefined): Caption | null =>
  message ? { ...message, topic: 'page' } : null;

export function chooseHeadline(snapshot: PageSnapshot, options: HeadlineOptions = {}): Caption {
  const caption = chooseCaption(snapshot, options);
  const emptyDisks = caption.topic === 'noQuorum' ? explainEmptyDisks(snapshot) : null;
  return emptyDisks === null
    ? caption
    : { ...caption, why: joinSentences(emptyDisks, caption.why) };
}

/** Returns the first caption below that applies. */
function chooseCaption(snapshot: PageSnapshot, options: HeadlineOptions): Caption {
  const remedy = describeRemedy(snapshot);
  return (
    fromPage(options.message) ??
    describeUnknown(snapshot) ??
    describeTrouble(snapshot) ??
    // Do not narrate a slow-motion step while the room needs the user's help.
    (remedy === null ? describeSlowStep(snapshot) : null) ??
    describeAction(snapshot) ??
    describeTransfer(snapshot) ??
    fromPage(options.demoHeadline) ??
    remedy ??
    describePhase(snapshot) ??
    describeOwnHalt(snapshot) ??
    describeOutcome(snapshot) ??
    describeCluster(snapshot, options.isPaused ?? false)
  );
}
