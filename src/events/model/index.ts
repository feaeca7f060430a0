/** The model: what happened, as typed facts without any wording. Other folders import only this file. */

export { type BallotBox, isCounted, votesForNobody } from './elections/ballotBox.ts';
export {
  bestFirst,
  compareCandidates,
  type Comparison,
  type Election,
  leaderIn,
  listBetterLatecomers,
  type VoteField,
} from './elections/candidates.ts';
export {
  type ElectionSpan,
  findLastElection,
  type JoinSpan,
  listElections,
  NOTICE_SPREAD_MS,
  type RecordedElection,
  startsLooking,
} from './elections/elections.ts';
export { findMissedWrite } from './elections/missedWrite.ts';
export { assignRoleEvents, isRoleEvent } from './elections/roleEvents.ts';
export { canCommit, type QuorumRules, type RunningServer } from './servers/committingLeader.ts';
export { EnsemblePicture, type LinkPicture, type RoomReports } from './servers/ensemblePicture.ts';
export type { News } from './servers/news.ts';
export type { Absence } from './servers/outages.ts';
export type { RoleFacts } from './servers/roleFacts.ts';
export {
  methodOf,
  NEW_STATE,
  NO_PROGRESS,
  type ServerFacts,
  subjectOf,
  type SyncChosen,
  type SyncMethod,
} from './servers/serverFacts.ts';
export { type FinalizeWait, tally } from './servers/serverPicture.ts';
export {
  findLeaderTimeout,
  isReadOnly,
  isServing,
  type ServerView,
  serverViews,
} from './servers/serverViews.ts';
export { type ExpiryCause, ExpiryCauses } from './servers/sessionEnd.ts';
export type { Timeout } from './servers/timeouts.ts';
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
export { type Explained, isExplained } from './timeline/select.ts';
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
export { compareMembers } from './writes/reconfigs.ts';
export { type TxnEffect, type TxnLabel, TxnLabels } from './writes/txnLabels.ts';
export { lacksTxn, type ServerLog, showsCommit, TxnLogs } from './writes/txnLogs.ts';
export { WriteEvents } from './writes/writeEvents.ts';
export type { WriteFate } from './writes/writeFate.ts';
export { type DroppedWrites, type Write, Writes } from './writes/writes.ts';
