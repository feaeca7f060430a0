/** Where a cluster's events come from, and which of them it asks for. */

import type { Batch } from '../../events/model/index.ts';
import type { ProbeTopic } from '../../core/ports/probe.ts';
import { frameBudget } from '../base/scheduling/frameBudget.ts';

/** A stream of probe events. */
export interface EventSource {
  listen(listener: (batch: Batch) => void): () => void;
  /** Asks for these topics too. Events that come with every write are limited to `perSecondCount` for each server. */
  watch(topics: readonly ProbeTopic[], perSecondCount: number): void;
}

/** Enough for every event of writes at a human pace, also on the leader of a large room. */
const MIN_EVENTS_PER_SECOND_COUNT = 200;
/** The largest room in which each server sends events at the frame budget's full rate. */
const FULL_RATE_SERVER_COUNT = 3;
const EVERY_MESSAGE: readonly ProbeTopic[] = ['packet', 'txn'];
const DETAILS: readonly ProbeTopic[] = ['txn', 'request'];

interface Demand {
  readonly everyMessage: boolean;
  readonly details: boolean;
  readonly isVisible: boolean;
  readonly voterCount: number;
}

export function requestEvents(
  source: EventSource,
  { everyMessage, details, isVisible, voterCount }: Demand,
): void {
  const { eventsPerSecondCount } = frameBudget.allowance;
  const topics = [...(everyMessage ? EVERY_MESSAGE : []), ...(details ? DETAILS : [])];
  // The page decodes the events of all servers, so a larger room gets fewer from each.
  const share = Math.min(1, FULL_RATE_SERVER_COUNT / voterCount);
  const allowedCount = isVisible ? Math.round(share * eventsPerSecondCount) : 0;
  source.watch(topics, Math.max(MIN_EVENTS_PER_SECOND_COUNT, allowedCount));
}
