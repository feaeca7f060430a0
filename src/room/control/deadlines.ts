/**
 * Timeouts for orders and for storage. A wait continues, up to a maximum, while the other members
 * are in contact. So a slow machine delays a command but does not fail it. If one step includes
 * other waits, its maximum exceeds their sum.
 *
 * The timeouts for claiming and granting seats are defined elsewhere, because the seat rules depend
 * on them. ZooKeeper's own timeouts are separate too.
 */

/** A member is out of contact after this long without a keep-alive or a message. It equals a room's `syncLimit`. */
export const LOST_CONTACT_MS = 10_000;
/**
 * How long the sender of a lasting fault waits for an observer whose peer link is silent. The wait
 * is short, because viewers' devices are often asleep.
 */
export const SLEEPING_OBSERVER_MS = 2_000;
/** Signalling loses messages while it reconnects, so an unanswered request is repeated this often. */
export const REPEAT_MS = 3_000;
/** A leader waits this long for newer reports before it refuses a change of the voters. It covers three keep-alives. */
export const LATE_REPORT_MS = 1_500;
/** Contact is checked this often. */
const CHECK_INTERVAL_MS = 1_000;

/**
 * Maximum wait for a member to store a record or wipe its disk. The tabs of one browser store their
 * changes one at a time.
 */
export const MAX_STORE_MS = 25_000;
/** Maximum wait for all the requests of one change of the voters. */
export const MAX_CHANGE_MS = 30_000;
/**
 * Maximum wait for an order and its answer to be delivered, allowing for a stall of either member.
 */
export const MAX_TRANSIT_MS = LOST_CONTACT_MS + 5 * CHECK_INTERVAL_MS;
/** Maximum wait for the answer to a fault order. */
export const MAX_ORDER_MS = MAX_TRANSIT_MS + MAX_STORE_MS;
/**
 * Maximum wait for the answer to a wipe order. The server to be wiped first waits for the other
 * members' answers.
 */
export const MAX_WIPE_MS = MAX_ORDER_MS + MAX_TRANSIT_MS;
/**
 * Maximum wait for the answer to a change of the voters, which waits for storage both before and
 * after its requests.
 */
export const MAX_RECONFIG_MS =
  MAX_TRANSIT_MS + LATE_REPORT_MS + MAX_STORE_MS + MAX_CHANGE_MS + MAX_STORE_MS;

/** `overdue`: the maximum has passed, although the others were in contact. */
export type WaitResult = 'done' | 'lostContact' | 'overdue';

/** Calls `wait` until it resolves with true. `wait` must resolve with false after `timeoutMs`. */
export async function waitWhileInContact(
  wait: (timeoutMs: number) => Promise<boolean>,
  isInContact: () => boolean,
  maxMs: number,
): Promise<WaitResult> {
  let wasInContact = true;
  for (let waitedMs = 0; waitedMs < maxMs; waitedMs += CHECK_INTERVAL_MS) {
    if (await wait(CHECK_INTERVAL_MS)) return 'done';
    // One check is not enough: after a stall of this page, the timer may run before the queued messages.
    if (!wasInContact && !isInContact()) return 'lostContact';
    wasInContact = isInContact();
  }
  return 'overdue';
}
