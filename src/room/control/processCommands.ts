/**
 * Decides whether a process order or a Heal that arrives late may still act on a server's process.
 * An earlier command never undoes a later command from the same sender. Command numbers come from
 * wall clocks, so the numbers of different senders are never compared. Orders from other senders,
 * and unnumbered orders, apply on arrival. Pure.
 */

import type { TabId } from '../membership/signalling/messages.ts';

export interface CommandId {
  /** The member that issued the command. */
  readonly tab: TabId;
  /** See `FaultCommand.number`. */
  readonly number: number | undefined;
}

/** Each sender's highest number. Only signed commands add to it, so it needs no limit. */
class HighestNumbers {
  readonly #numbers = new Map<TabId, number>();

  add({ tab, number }: CommandId): void {
    if (number !== undefined && this.isBelow({ tab, number })) this.#numbers.set(tab, number);
  }

  isBelow({ tab, number = Infinity }: CommandId): boolean {
    return (this.#numbers.get(tab) ?? -Infinity) < number;
  }
}

export class ProcessCommands {
  readonly #arrived = new HighestNumbers();
  readonly #applied = new HighestNumbers();
  #lastOrder: (CommandId & { readonly atMs: number }) | null = null;

  /**
   * Returns false if a later command from the same sender has already arrived, even if that command
   * was refused. For example, a sender whose `start` was refused with "already running" does not
   * expect its earlier `crash` to take effect afterwards.
   */
  admitOrder(order: CommandId): boolean {
    const isLatest = this.#arrived.isBelow(order);
    this.#arrived.add(order);
    return isLatest;
  }

  /** `atMs` is when the order arrived, by our wall clock. */
  orderApplied(order: CommandId, atMs: number): void {
    this.#applied.add(order);
    this.#lastOrder = { ...order, atMs };
  }

  /**
   * Returns whether the Heal may act on the server's process. A later command cancels the Heal only
   * if that command took effect.
   *
   * The same Heal arrives twice, as a direct order and as an announcement to all members, but it
   * acts only once. For an announcement, `givenAtMs` is the latest time at which the Heal can have
   * been issued, on our wall clock.
   */
  admitHeal(heal: CommandId, givenAtMs = Infinity): boolean {
    this.#arrived.add(heal);
    const last = this.#lastOrder;
    const isComparable = last?.tab === heal.tab && last.number !== undefined;
    // A Heal can arrive late, because members forward it for an hour. Suppose tab 1 heals, and tab
    // 2 then crashes this server: the late Heal must not restart the server.
    const isOutdated = last !== null && !isComparable && givenAtMs < last.atMs;
    if (isOutdated || !this.#applied.isBelow(heal)) return false;
    this.#applied.add(heal);
    return true;
  }
}
