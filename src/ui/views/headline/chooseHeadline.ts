/** Chooses the headline of every page from one snapshot. Pure. */

import { joinSentences } from '../../../events/narration/index.ts';
import type { ClusterSnapshot } from '../../snapshot/clusterSnapshot.ts';
import { describeAction } from './actionCaption.ts';
import type { Caption, HeadlineMessage } from './caption.ts';
import { describeCluster } from './describeCluster.ts';
import { explainEmptyDisks } from './electionReasons.ts';
import { describeOwnHalt, describeRemedy, describeTrouble } from './healthMessage.ts';
import { describeOutcome } from './outcomeCaption.ts';
import { describePhase, describeTransfer, describeUnknown } from './phaseCaption.ts';
import { describeSlowStep } from './slowStepCaption.ts';

export interface HeadlineOptions {
  /** A replay's step, or what a lesson or the lab has to say. */
  readonly message?: HeadlineMessage | null | undefined;
  /** What the demo's workers are doing. */
  readonly story?: HeadlineMessage | null | undefined;
  /** The headline may then mention steps that pass too quickly to read during playback. */
  readonly isPaused?: boolean;
}

const fromPage = (message: HeadlineMessage | null | undefined): Caption | null =>
  message ? { ...message, topic: 'page' } : null;

export function chooseHeadline(snapshot: ClusterSnapshot, options: HeadlineOptions = {}): Caption {
  const caption = chooseCaption(snapshot, options);
  const emptyDisks = caption.topic === 'noQuorum' ? explainEmptyDisks(snapshot) : null;
  return emptyDisks === null
    ? caption
    : { ...caption, why: joinSentences(emptyDisks, caption.why) };
}

/** The first of these that applies. */
function chooseCaption(snapshot: ClusterSnapshot, options: HeadlineOptions): Caption {
  return (
    fromPage(options.message) ??
    describeUnknown(snapshot) ??
    describeTrouble(snapshot) ??
    describeSlowStep(snapshot) ??
    describeAction(snapshot) ??
    describeTransfer(snapshot) ??
    fromPage(options.story) ??
    describeRemedy(snapshot) ??
    describePhase(snapshot) ??
    describeOwnHalt(snapshot) ??
    describeOutcome(snapshot) ??
    describeCluster(snapshot, options.isPaused ?? false)
  );
}
