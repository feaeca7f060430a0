/** The recording: events as they are sent and stored. Other folders import only this file. */

export type { WallOffset } from './clocks/serverClocks.ts';
export { isTopic, listEventTypes, recordFromJson, recordToJson } from './codecs/eventCodec.ts';
export { MAX_CONNECTION_COUNT, MAX_RANGE_COUNT, outlineField } from './codecs/outlineCodec.ts';
export {
  peekRequest,
  readRequestId,
  requestFacts,
  type TxnFacts,
  unlessTruncated,
} from './codecs/requestFacts.ts';
export { departureField, lastRoleField, logEndField } from './codecs/statusCodec.ts';
export type { ClientNames } from './film/clientNames.ts';
export { type Film, formatFilmNote, formatFilmRecord, readFilm } from './film/film.ts';
export { FilmRecorder } from './film/filmRecorder.ts';
export {
  DAMAGED,
  PLAYER_FILE,
  readRecording,
  type SceneCaption,
  writeRecordingFile,
} from './film/recordingFile.ts';
export { majorityOf, Membership } from './membership.ts';
export { copyPacketPayload } from './ownBytes.ts';
export {
  ANSWERS_PREFIX,
  AUDIENCE_PATH,
  COLOUR,
  COUNTER_PATH,
  DEMO_PATH,
  JOBS,
  LOCK,
  MICROPHONE,
  PROBLEM,
  QUESTION_PATH,
  STEP,
  WORKERS,
} from './pagePaths.ts';
export {
  LISTED_TXN_COUNT,
  MAX_PART_COUNT,
  MAX_PAST_BYTES,
  REPLAYABLE_TXN_COUNT,
  type Sliced,
} from './past/past.ts';
export { ViewerFilter } from './past/forViewers.ts';
export { withoutValues } from './past/withoutValues.ts';
export { isSameEvent } from './past/witness.ts';
export { cutsLink, type FaultSpan, findFaultSpans, findHalt, type Halt } from './recordedFaults.ts';
export { SLOW_MESSAGE_MS, SLOW_VOTE_MS } from './slowMotion.ts';
export { EventSampler, isHeartbeat, isRare } from './thinning.ts';
export { VIEWER_ID } from './viewerId.ts';
