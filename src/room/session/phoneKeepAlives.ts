/**
 * Keep-alives on the shared relay. At the servers' pace, those of 200 phones keep a core busy. They can be rarer, since
 * the relay reports a closed connection at once. Each gap lies between two ticks, so that jitter does not matter.
 * `AdaptiveTimeout` follows the pace, to 4 s on a phone and 10 s on its server.
 */

/** Once a second. A phone must still leave a frozen server before its demo session expires. */
export const TO_PHONE_GAP_MS = 750;
/** Every three seconds. A vanished phone only takes up a place, and its session has its own timeout. */
export const FROM_PHONE_GAP_MS = 2_750;
/**
 * The minimum timeout on any kind of link. A gap of 2 s silences a link for about 3.3 s. A much longer timeout would
 * cost a phone its session when its server dies.
 */
export const MIN_PHONE_TIMEOUT_MS = 4_000;
