/**
 * Tracks an action by this tab's user that cannot be recognized from the events, such as a staged
 * catch-up. Also decides when newer activity replaces the action's result in the headline. Pure.
 */

import type { SyncMethod } from '../servers/serverFacts.ts';
import type { ClusterSnapshot } from './clusterSnapshot.ts';
import { isUp } from './servers.ts';

/** Every write of a staged scene goes to this znode or a child of it. */
export const CATCH_UP_PATH = '/catch-up';

/** What the replay menu can stage: an election that the newest log wins, or a catch-up by that method. */
export type StagedScene = 'election' | SyncMethod;

export type OwnAction =
  /**
   * This tab stages a catch-up. `hasLostWrite` is true if the leader has logged a write that no
   * other server receives.
   */
  | {
      readonly kind: 'catchUp';
      readonly method: SyncMethod;
      readonly learner: number;
      readonly hasLostWrite: boolean;
    }
  /**
   * This tab stages an election. `question` is null until the staged write is acknowledged. It then
   * lists the voters that lack the write, and the voters that will crash.
   */
  | {
      readonly kind: 'election';
      readonly question: {
        readonly lagging: readonly number[];
        readonly crashing: readonly number[];
      } | null;
    }
  /** The servers of a staged election have crashed, and the others are electing. */
  | { readonly kind: 'awaitingWinner' }
  | { readonly kind: 'stagingFailed'; readonly scene: StagedScene; readonly reason: string }
  /** A write from the Data panel got no reply, and has turned out not to be committed. */
  | { readonly kind: 'droppedWrite'; readonly path: string };

export interface ActionProgress {
  readonly action: OwnAction;
  /**
   * How far the action has got; it never goes backwards. A catch-up starts at `up`, is `down` while
   * its learner is stopped, and reaches `result` when the learner is back. An election stays at
   * `up`, and other actions start at `result`. `past` means that newer activity has replaced the
   * result.
   */
  readonly step: 'up' | 'down' | 'result' | 'past';
  /**
   * A key for the cluster's state when the room first settled with the action's result. Once the
   * cluster's key differs, as after a write or an election, the step becomes `past`.
   */
  readonly news: string | null;
}

const identifyNews = ({ phase, leader, picture }: ClusterSnapshot): string =>
  [phase.kind, leader?.epoch, picture.lastWrite, JSON.stringify(picture.news)].join();

export function followAction(
  action: OwnAction | null,
  snapshot: ClusterSnapshot,
  previous: ActionProgress | null,
): ActionProgress | null {
  if (action === null) return null;
  if (action.kind === 'election' || action.kind === 'awaitingWinner')
    return { action, step: 'up', news: null };
  const before = previous?.action === action ? previous : null;
  if (before?.step === 'past') return before;
  if (action.kind === 'catchUp' && before?.step !== 'result') {
    if (!snapshot.servers.some((one) => one.sid === action.learner && isUp(one)))
      return { action, step: 'down', news: null };
    if (before?.step !== 'down') return { action, step: 'up', news: null };
  }
  const latest = identifyNews(snapshot);
  const isComplete =
    action.kind !== 'catchUp' ||
    snapshot.servers.some(({ sid, serving }) => sid === action.learner && serving);
  const news = before?.news ?? (snapshot.phase.kind === 'settled' && isComplete ? latest : null);
  return { action, step: (news ?? latest) === latest ? 'result' : 'past', news };
}

/** Whether a staged scene is under way. A catch-up lasts until the room has settled with its learner back. */
export function isStaging(progress: ActionProgress | null | undefined): boolean {
  if (!progress || progress.step === 'past') return false;
  const { kind } = progress.action;
  return kind === 'catchUp'
    ? progress.news === null
    : kind === 'election' || kind === 'awaitingWinner';
}
