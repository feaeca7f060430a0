/** The model: what happened, as typed facts without any wording. Other folders import only this file. */

export { votesForNobody } from './elections/ballotBox.ts';
export type { Comparison, VoteField } from './elections/candidates.ts';
export {
  findLastElection,
  type JoinSpan,
  listElections,
  type RecordedElection,
} from './elections/elections.ts';
export { findMissedWrite } from './elections/missedWrite.ts';
export { canCommit, type QuorumRules, type RunningServer } from './servers/committingLeader.ts';
export { EnsemblePicture } from './servers/ensemblePicture.ts';
export type { Absence } from './servers/outages.ts';
export type { LinkPicture } from './servers/pictureLinks.ts';
export type { RoleFacts } from './servers/roleFacts.ts';
export { subjectOf, type SyncMethod } from './servers/serverFacts.ts';
export type { FinalizeWait } from './servers/serverPicture.ts';
export { isReadOnly, isServing, type ServerView, serverViews } from './servers/serverViews.ts';
export { type ExpiryCause, ExpiryCauses } from './servers/sessionEnd.ts';
export type { Timeout } from './servers/timeouts.ts';
export {
  buildSnapshot,
  type ClusterSnapshot,
  findLeaderWait,
  findOverdueMs,
  findStalledMs,
  ignoresMajority,
  isInSync,
  isSessionCutOff,
  SLOW_MOTION_FACTOR,
} from './snapshot/clusterSnapshot.ts';
export {
  type CommitAges,
  listLagDeadlines,
  trackAges,
  trackCommits,
} from './snapshot/commitAges.ts';
export { type Arrival, isMute, type LiveReports } from './snapshot/liveReports.ts';
export {
  type ActionProgress,
  CATCH_UP_PATH,
  followAction,
  isStaging,
  type OwnAction,
  type StagedScene,
} from './snapshot/ownAction.ts';
export { findShownTimeout } from './snapshot/shownTimeout.ts';
export { canElect, reachUnder } from './snapshot/reach.ts';
export { isUp, type Scene, sceneOf, sidsOf, type SnapshotServer } from './snapshot/servers.ts';
export { listUnheardVoters } from './snapshot/situation.ts';
export { findSlowMotionStep } from './snapshot/slowMotionStep.ts';
export { type Entry, MIN_EVENT_GAP_MS } from './timeline/causalOrder.ts';
export { readDeparture } from './timeline/departures.ts';
export type { Explanation } from './timeline/explainer.ts';
export { findJoinMs } from './timeline/joinTime.ts';
export {
  classifyMessageEvent,
  isMessage,
  MESSAGE_KINDS,
  type MessageEvent,
  type MessageKind,
  packetName,
} from './timeline/messages.ts';
export {
  findIndexAtTime,
  type MarkRow,
  type MessageRow,
  type TimelineRow,
} from './timeline/rows.ts';
export { openSavedPast, writeSavedPast } from './timeline/savedPast.ts';
export { type Batch, Timeline } from './timeline/timeline.ts';
export { TimelinePast } from './timeline/timelinePast.ts';
export { findBurstBoundaries, TimelineScale } from './timeline/timelineScale.ts';
export type { Commit } from './timeline/timelineTracks.ts';
export { weigh } from './timeline/weights.ts';
export { chooseColumns, findLast, type TxnKind } from './writes/logColumns.ts';
export {
  type CellState,
  findCell,
  hasTxn,
  type LogCell,
  type LogColumn,
  rangeOf,
} from './writes/logGrid.ts';
export {
  findPrevious,
  findRun,
  isTxnZxid,
  lastZxid,
  maxZxid,
  NO_ZXID,
  type Runs,
  sliceRuns,
} from './writes/logRuns.ts';
export { isPageRefusal } from './writes/pageWrites.ts';
export { QuietSessions } from './writes/quietSessions.ts';
export { type TxnLabel, TxnLabels } from './writes/txnLabels.ts';
export { lacksTxn, type ServerLog, showsCommit, TxnLogs } from './writes/txnLogs.ts';
export type { WriteFate } from './writes/writeFate.ts';
export { Writes } from './writes/writes.ts';
