/** Buffer, batch and rate limits of the server. */

const MIN_WAITING_BYTES = 16 * 1024 * 1024;
const WAITING_FRAMES_COUNT = 16;
/**
 * Maximum size of the data that a client may send while reading is paused, and of the unread replies of a client that has
 * stopped reading. A client that exceeds either is disconnected. ZooKeeper has no such limit. It scales with
 * `jute.maxbuffer`, so the largest frames always fit.
 */
export const maxWaitingBytes = (juteMaxBufferBytes: number): number =>
  Math.max(MIN_WAITING_BYTES, WAITING_FRAMES_COUNT * juteMaxBufferBytes);
/** A client has stopped reading if it has taken no slice of its replies for this long. */
export const STALLED_READER_MS = 10_000;
/** A backlog of replies goes to the connection in slices of this size, which shows that the client is reading. */
export const REPLY_SLICE_BYTES = 256 * 1024;
/** Watch events cannot be held back, so even a client that reads may be only this many times `maxWaitingBytes` of them behind. */
export const MAX_EVENT_BACKLOG_FACTOR = 16;
/** Requests handled before yielding to the event loop. One read or flush can produce thousands. */
export const MAX_REQUESTS_BEFORE_YIELD = 128;
/** Buffered replies are flushed at this size, without waiting for the turn to end. */
export const FLUSH_REPLIES_BYTES = 64 * 1024;
/** How long a connection may go without a session (`zookeeper.nio.sessionlessCnxnTimeout`). */
export const SESSIONLESS_CNXN_TIMEOUT_MS = 10_000;
/**
 * Maximum number and total size of a connection's auth ids. Anybody can add `digest` ids, and every
 * forwarded write carries them. ZooKeeper has no such limit.
 */
export const MAX_AUTH_IDS_COUNT = 1_000;
export const MAX_AUTH_IDS_BYTES = 256 * 1024;
