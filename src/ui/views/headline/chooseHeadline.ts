/** Chooses the headline of every page from one snapshot. Pure. */

import type { ClusterSnapshot } from '../../snapshot/clusterSnapshot.ts';
import type { Caption, HeadlineMessage } from './caption.ts';
import { describeCluster } from './describeCluster.ts';
import { describeAdvice } from './healthMessage.ts';
import { describeOutcome } from './outcomeCaption.ts';
import { describePhase, describeSlowStep, describeUnknown } from './phaseCaption.ts';

export interface HeadlineOptions {
  /** A replay's step, or what a lesson or the lab has to say. */
  readonly message?: HeadlineMessage | null | undefined;
  /** What the demo's workers are doing, or the step of a catch-up that the user has asked for. */
  readonly story?: HeadlineMessage | null | undefined;
  /** The headline may then mention steps that pass too quickly to read during playback. */
  readonly isPaused?: boolean;
}

const fromPage = (message: HeadlineMessage | null | undefined): Caption | null =>
  message ? { ...message, topic: 'page' } : null;

/** The first of these that applies. */
export function chooseHeadline(snapshot: ClusterSnapshot, options: HeadlineOptions = {}): Caption {
  const advice = describeAdvice(snapshot);
  return (
    fromPage(options.message) ??
    describeUnknown(snapshot) ??
    (advice?.trouble === undefined ? null : advice) ??
    (advice === null ? describeSlowStep(snapshot) : null) ??
    fromPage(options.story) ??
    advice ??
    describePhase(snapshot) ??
    describeOutcome(snapshot) ??
    describeCluster(snapshot, options.isPaused ?? false)
  );
}
