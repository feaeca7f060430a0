/**
 * The text messages between a page and the room server, sent alongside the encrypted binary ones. Pages cannot see
 * WebSocket pings, so the heartbeat uses text. Both sides also work with builds that have no heartbeat.
 *
 * The room server greets with `welcome <number of others> pings`. A page may send `ping` only after seeing that third
 * word, because an older room server closes a connection that sends text. An older page reads only the first two words.
 *
 * The room server answers each `ping` immediately with `pong`. A page that receives nothing in time can treat the
 * connection as dead and reconnect.
 *
 * The room server may send STUN and TURN servers (`iceServers.ts`), before the welcome and again before their
 * credentials expire. Older pages ignore this message.
 */

/** Sent by a page. */
export const PING = 'ping';
/** The room server's answer. */
export const PONG = 'pong';
/** The third word of `welcome`. It indicates that the room server answers pings. */
export const ANSWERS_PINGS = 'pings';
/** The fourth word of `welcome`. It indicates that phones' links can share signalling connections. */
export const SHARES_LINKS = 'links';
/** Sent by the room server, followed by a JSON list. */
export const ICE_MESSAGE_PREFIX = 'ice ';
