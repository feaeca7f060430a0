/**
 * Keep-alive intervals between a server and its phones on the shared relay. At the rate used
 * between servers, the keep-alives of 200 phones would saturate a core. A lower rate is enough,
 * because the relay reports a closed connection immediately.
 *
 * Keep-alives are sent on a 500 ms tick. Each interval lies halfway between two ticks, so that
 * timer jitter cannot change which tick sends. At these rates, `AdaptiveTimeout` settles at 4 s on
 * a phone and 10 s on its server.
 */

/**
 * With this gap, a server sends a keep-alive on every second tick, so once a second. A phone must
 * detect a frozen server and leave it before the phone's demo session expires.
 */
export const TO_PHONE_GAP_MS = 750;
/**
 * Results in one keep-alive every three seconds. A vanished phone only occupies a client slot, and
 * its session has a separate timeout.
 */
export const FROM_PHONE_GAP_MS = 2_750;
/**
 * The minimum timeout of a phone's link, on any transport. It must cover a network outage of 2 s,
 * which silences a link for about 3.3 s. It cannot be much longer, or a phone's session would
 * expire before the phone leaves a dead server.
 */
export const MIN_PHONE_TIMEOUT_MS = 4_000;
