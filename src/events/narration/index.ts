/** The narration: the sentences and replays for what the model has found. Other folders import only this file. */

export { briefReplay } from './replay/briefReplay.ts';
export { buildReplay } from './replay/buildReplay.ts';
export type {
  Replay,
  ReplayServer,
  ReplayStep,
  ReplaySubject,
  VoteField,
} from './replay/replay.ts';
export { findProcessors } from './replay/stepProcessors.ts';
export { durationText } from './replay/stepText.ts';
export { describeSync, explainLooking } from './replay/stepWords.ts';
export { BY_TEST } from './sentences/commandSentences.ts';
export { explainServerState, type StateAnswer } from './sentences/explainServerState.ts';
export { type ExplanationText, wordExplanation } from './sentences/explanationText.ts';
export { findOpening, isCrashOf } from './sentences/filmOpening.ts';
export { findLandmarks, type Landmark, listTimelineMarks } from './sentences/landmarks.ts';
export {
  describeMarkRow,
  explainMessage,
  findMessageEvent,
  formatMessageLabel,
  messageName,
} from './sentences/messageLabels.ts';
export {
  buildLiveQuestions,
  buildPlaybackQuestions,
  NO_LEADER_CHOICE,
  type QuizQuestion,
} from './sentences/quizQuestions.ts';
export { pathText } from './words/pathText.ts';
export { formatQuorum, formatTally, victoryText, voteText } from './words/quorumText.ts';
export {
  clockOffsetText,
  counted,
  type Heading,
  idList,
  joinSentences,
  serverList,
  serverListTitle,
  slowedSuffix,
  withClientName,
} from './words/sentence.ts';
export { sessionEndText } from './words/sessionText.ts';
export {
  CAUSE_SENTENCES,
  formatFate,
  formatTxnLabel,
  listChangeNames,
  nameAction,
} from './words/writeText.ts';
export { zxidText } from './words/zxidText.ts';
