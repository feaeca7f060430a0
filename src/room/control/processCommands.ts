/**
 * Decides whether a process order or a Heal that arrives late may still act on a server's process. Among one sender's
 * commands, an earlier one never undoes a later one. Their numbers come from wall clocks, so those of different senders
 * are never compared. Other senders' orders, and unnumbered ones, apply on arrival. Pure.
 */

import type { TabId } from '../membership/signalling/messages.ts';

export interface CommandId {
  /** The member that gave it. */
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

  /** A later order counts even if it was refused: after "already running", the sender does not expect its earlier crash. */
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
   * A Heal is never refused, so only a later command that took effect outranks it. It acts once, although it arrives both
   * as an order and as an announcement. `givenAtMs` is for the latter: when it was given at the latest, by our wall clock.
   */
  admitHeal(heal: CommandId, givenAtMs = Infinity): boolean {
    this.#arrived.add(heal);
    const last = this.#lastOrder;
    const isComparable = last?.tab === heal.tab && last.number !== undefined;
    // Members pass a Heal on for an hour. That must not end what another sender has ordered since.
    const isOutdated = last !== null && !isComparable && givenAtMs < last.atMs;
    if (isOutdated || !this.#applied.isBelow(heal)) return false;
    this.#applied.add(heal);
    return true;
  }
}
