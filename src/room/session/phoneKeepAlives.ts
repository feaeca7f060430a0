/**
 * Keep-alives on the shared relay. At the servers' pace, those of 200 phones keep a core busy. They can be rarer, since
 * the relay reports a closed connection at once. Each gap lies between two ticks, so that jitter does not matter.
 */

/** Once a second. A phone must still leave a frozen server before its demo session expires. */
export const TO_PHONE = { minGapMs: 750, timeoutMs: 4_000 };
/** Every three seconds. A vanished phone only takes up a place, and its session has its own timeout. */
export const FROM_PHONE = { minGapMs: 2_750, timeoutMs: 10_000 };
