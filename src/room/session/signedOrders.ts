/** Sends and receives control orders. Each is signed, addressed to one tab, executed at most once, and answered. */

import type { Clock } from '../../core/ports/clock.ts';
import type { Random } from '../../core/ports/random.ts';
import { readOrNull, tryParseJson } from '../../core/wire/fieldCodec.ts';
import { type ControlKey, isSignedFor, type SignedText } from '../membership/invites/control.ts';
import type { TabId } from '../membership/signalling/messages.ts';
import { newId } from '../membership/signalling/signalling.ts';
import { type Refusal, UNKNOWN_OUTCOME } from '../membership/seats/voterChange.ts';
import {
  type ControlMessage,
  NO_RIGHT_REFUSAL,
  type Order,
  orderField,
  type UnsignedOrder,
} from './controlMessages.ts';

/** Timeout for an answer. Even a hidden tab answers within a second. */
const ANSWER_TIMEOUT_MS = 5_000;
/** A reconfiguration may take several requests, each with a timeout in the leader's tab. */
const RECONFIG_TIMEOUT_MS = 40_000;

interface OrdersWorld {
  readonly clock: Clock;
  readonly random: Random;
  readonly tab: TabId;
  send(to: TabId, message: ControlMessage): void;
  carryOut(order: UnsignedOrder): Promise<Refusal | null>;
}

interface PendingOrder {
  readonly to: TabId;
  readonly signed: SignedText;
  /** The outcome if the recipient leaves before it answers. */
  readonly onLeave: Refusal | null;
  finish(refusal: Refusal | null): void;
}

export class SignedOrders {
  readonly #room: string;
  readonly #key: ControlKey | null;
  readonly #world: OrdersWorld;
  /** Nonces of executed orders. It needs no limit, since only validly signed orders add to it. */
  readonly #executedNonces = new Set<string>();
  /** By nonce. */
  readonly #pending = new Map<string, PendingOrder>();

  constructor(room: string, key: ControlKey | null, world: OrdersWorld) {
    this.#room = room;
    this.#key = key;
    this.#world = world;
  }

  /** Resolves with null on success, or with the tab's refusal. `who` names the recipient in messages. */
  send(who: string, to: TabId | null, order: UnsignedOrder): Promise<Refusal | null> {
    if (to === null || this.#key === null) return this.#world.carryOut(order);
    const nonce = newId(this.#world.random);
    const signed = this.#key.sign(JSON.stringify({ ...order, to, nonce } satisfies Order));
    const isReconfig = order.reconfig !== undefined;
    const noAnswer = isReconfig ? UNKNOWN_OUTCOME : { text: `${who} does not answer.` };
    // A shared fault reaches that server when it returns.
    const onLeave = order.command === undefined ? noAnswer : null;
    return new Promise((resolve) => {
      const finish = (refusal: Refusal | null): void => {
        timer.cancel();
        this.#pending.delete(nonce);
        resolve(refusal);
      };
      const timeoutMs = isReconfig ? RECONFIG_TIMEOUT_MS : ANSWER_TIMEOUT_MS;
      const timer = this.#world.clock.after(timeoutMs, () => finish(noAnswer));
      this.#pending.set(nonce, { to, signed, onLeave, finish });
      this.#world.send(to, { kind: 'order', signed });
    });
  }

  /** Repeats the unanswered orders to a tab that has only just started to listen. */
  resend(tab: TabId): void {
    for (const { to, signed } of this.#pending.values()) {
      if (to === tab) this.#world.send(to, { kind: 'order', signed });
    }
  }

  answered(nonce: string, refusal: Refusal | null): void {
    this.#pending.get(nonce)?.finish(refusal);
  }

  membersChanged(present: ReadonlySet<TabId>): void {
    for (const { to, onLeave, finish } of this.#pending.values()) {
      if (!present.has(to)) finish(onLeave);
    }
  }

  receive(from: TabId, signed: SignedText): void {
    const order = readOrNull(orderField, tryParseJson(signed.text));
    if (order === null || order.to !== this.#world.tab || this.#executedNonces.has(order.nonce))
      return;
    const { nonce } = order;
    if (!isSignedFor(this.#room, signed)) {
      this.#answer(from, nonce, NO_RIGHT_REFUSAL);
      return;
    }
    this.#executedNonces.add(nonce);
    void this.#world.carryOut(order).then((refusal) => this.#answer(from, nonce, refusal));
  }

  #answer(to: TabId, nonce: string, refusal: Refusal | null): void {
    this.#world.send(to, {
      kind: 'answer',
      nonce,
      refusal: refusal?.text ?? null,
      code: refusal?.code,
    });
  }
}
