/** Sends and receives control orders. Each is signed, addressed to one tab, executed at most once, and answered. */

import type { Clock } from '../../core/ports/clock.ts';
import type { Random } from '../../core/ports/random.ts';
import { readOrNull } from '../../core/wire/fieldCodec.ts';
import { tryParseJson } from '../../core/base/json.ts';
import { type ControlKey, isSignedFor, type SignedText } from '../membership/invites/control.ts';
import type { TabId } from '../membership/signalling/messages.ts';
import { newId } from '../membership/signalling/signalling.ts';
import { Conditions } from '../membership/seats/conditions.ts';
import type { Roster } from '../membership/seats/roster.ts';
import type { Refusal } from '../membership/seats/voterChange.ts';
import {
  type ControlMessage,
  NO_RIGHT_REFUSAL,
  type Order,
  orderField,
  type UnsignedOrder,
} from './controlMessages.ts';
import {
  LOST_CONTACT_MS,
  MAX_ORDER_MS,
  REPEAT_MS,
  waitWhileInContact,
  type WaitResult,
} from './deadlines.ts';

/**
 * If no answer arrived, the order may already have been executed, or may still be executed later.
 */
export type OrderResult =
  | { readonly kind: 'answered'; readonly refusal: Refusal | null }
  | { readonly kind: Exclude<WaitResult, 'done'> };

interface OrdersWorld {
  readonly clock: Clock;
  readonly random: Random;
  readonly tab: TabId;
  readonly roster: Pick<Roster, 'members'>;
  send(to: TabId, message: ControlMessage): void;
  carryOut(order: UnsignedOrder, sender: TabId): Promise<Refusal | null>;
}

interface PendingOrder {
  readonly to: TabId;
  readonly signed: SignedText;
  sentMs: number;
  result: OrderResult | null;
}

export class SignedOrders {
  readonly #room: string;
  readonly #key: ControlKey | null;
  readonly #world: OrdersWorld;
  readonly #conditions: Conditions;
  /**
   * The answer to each received order by its nonce, or null while it is being carried out. It needs no limit, since
   * only validly signed orders add to it.
   */
  readonly #answers = new Map<string, ControlMessage | null>();
  /** The orders that await an answer, keyed by nonce. */
  readonly #pending = new Map<string, PendingOrder>();

  constructor(room: string, key: ControlKey | null, world: OrdersWorld) {
    this.#room = room;
    this.#key = key;
    this.#world = world;
    this.#conditions = new Conditions(world.clock);
  }

  /**
   * Sends an order and waits for the answer. A null `to` means this member itself. The wait ends
   * early if `isAsleep` returns true.
   */
  async send(
    to: TabId | null,
    order: UnsignedOrder,
    maxMs = MAX_ORDER_MS,
    isAsleep = (): boolean => false,
  ): Promise<OrderResult> {
    const { clock, random, roster } = this.#world;
    if (to === null || this.#key === null) {
      return { kind: 'answered', refusal: await this.#world.carryOut(order, this.#world.tab) };
    }
    const nonce = newId(random);
    const signed = this.#key.sign(JSON.stringify({ ...order, to, nonce } satisfies Order));
    const startMs = clock.now();
    const pending: PendingOrder = { to, signed, sentMs: startMs, result: null };
    this.#pending.set(nonce, pending);
    this.#transmit(pending);
    const isOver = (): boolean => pending.result !== null || !roster.members.has(to) || isAsleep();
    const waited = await waitWhileInContact(
      (timeoutMs) => {
        if (clock.now() - pending.sentMs >= REPEAT_MS) this.#transmit(pending);
        return this.#conditions.when(isOver, timeoutMs);
      },
      // A bridge or a frozen server sends no keep-alives, so measure its silence from no earlier
      // than the time when the order was sent.
      () => clock.now() - Math.max(startMs, roster.members.get(to)?.heardMs ?? 0) < LOST_CONTACT_MS,
      maxMs,
    );
    this.#pending.delete(nonce);
    return pending.result ?? { kind: waited === 'done' ? 'lostContact' : waited };
  }

  /** Repeats the unanswered orders to a tab that has only just started to listen. */
  resend(tab: TabId): void {
    for (const pending of this.#pending.values()) if (pending.to === tab) this.#transmit(pending);
  }

  answered(from: TabId, nonce: string, refusal: Refusal | null): void {
    const pending = this.#pending.get(nonce);
    if (pending?.to !== from) return;
    pending.result ??= { kind: 'answered', refusal };
    this.#conditions.check();
  }

  membersChanged(): void {
    this.#conditions.check();
  }

  receive(from: TabId, signed: SignedText): void {
    const order = readOrNull(orderField, tryParseJson(signed.text));
    if (order === null || order.to !== this.#world.tab) return;
    const { nonce } = order;
    const known = this.#answers.get(nonce);
    if (known === null) return;
    if (known !== undefined) return this.#world.send(from, known);
    if (!isSignedFor(this.#room, signed)) {
      return this.#world.send(from, toAnswer(nonce, NO_RIGHT_REFUSAL));
    }
    this.#answers.set(nonce, null);
    void this.#world.carryOut(order, from).then((refusal) => {
      const answer = toAnswer(nonce, refusal);
      this.#answers.set(nonce, answer);
      this.#world.send(from, answer);
    });
  }

  #transmit(pending: PendingOrder): void {
    pending.sentMs = this.#world.clock.now();
    this.#world.send(pending.to, { kind: 'order', signed: pending.signed });
  }
}

const toAnswer = (nonce: string, refusal: Refusal | null): ControlMessage => ({
  kind: 'answer',
  nonce,
  refusal: refusal?.text ?? null,
  code: refusal?.code,
});

/** Null if `who` has carried the order out, or else a message for the user. */
export const describeResult = (who: string, result: OrderResult): string | null =>
  result.kind === 'answered'
    ? (result.refusal?.text ?? null)
    : `${who} has not answered, so the outcome is unknown. The command may still take effect.`;
