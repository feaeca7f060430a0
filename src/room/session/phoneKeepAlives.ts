/**
 * Keep-alive intervals on the shared relay. At the rate used between servers, the keep-alives of
 * 200 phones would saturate a core. They can be less frequent, because the relay reports a closed
 * connection immediately. Each interval lies between two ticks, so that jitter does not matter.
 * `AdaptiveTimeout` adapts to these rates, reaching 4 s on a phone and 10 s on its server.
 */

/**
 * Results in one keep-alive per second. A phone must detect a frozen server and leave it before the
 * phone's demo session expires.
 */
export const TO_PHONE_GAP_MS = 750;
/**
 * Results in one keep-alive every three seconds. A vanished phone only occupies a client slot, and
 * its session has a separate timeout.
 */
export const FROM_PHONE_GAP_MS = 2_750;
/**
 * The minimum timeout on any kind of link. A gap of 2 s silences a link for about 3.3 s. A much longer timeout would
 * cost a phone its session when its server dies.
 */
export const MIN_PHONE_TIMEOUT_MS = 4_000;
