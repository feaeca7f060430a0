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
const RECONFIG_TIMEOUT_MS = 25_000;

interface OrdersWorld {
  readonly clock: Clock;
  readonly random: Random;
  readonly tab: TabId;
  send(to: TabId, message: ControlMessage): void;
  carryOut(order: UnsignedOrder): Promise<Refusal | null>;
}

export class SignedOrders {
  readonly #room: string;
  readonly #key: ControlKey | null;
  readonly #world: OrdersWorld;
  /** Nonces of executed orders. It needs no limit, since only validly signed orders add to it. */
  readonly #executedNonces = new Set<string>();
  readonly #waiting = new Map<string, (refusal: Refusal | null) => void>();
  /** By nonce. These orders have a long timeout, so they fail early if the recipient leaves. */
  readonly #reconfigRecipients = new Map<string, TabId>();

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
    this.#world.send(to, { kind: 'order', signed });
    if (order.reconfig === undefined) {
      return this.#answerTo(nonce, ANSWER_TIMEOUT_MS, { text: `${who} does not answer.` });
    }
    this.#reconfigRecipients.set(nonce, to);
    return this.#answerTo(nonce, RECONFIG_TIMEOUT_MS, UNKNOWN_OUTCOME);
  }

  answered(nonce: string, refusal: Refusal | null): void {
    this.#waiting.get(nonce)?.(refusal);
  }

  membersChanged(present: ReadonlySet<TabId>): void {
    for (const [nonce, tab] of this.#reconfigRecipients) {
      if (!present.has(tab)) this.answered(nonce, UNKNOWN_OUTCOME);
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

  #answerTo(nonce: string, timeoutMs: number, onTimeout: Refusal): Promise<Refusal | null> {
    return new Promise((resolve) => {
      const finish = (refusal: Refusal | null): void => {
        timer.cancel();
        this.#waiting.delete(nonce);
        this.#reconfigRecipients.delete(nonce);
        resolve(refusal);
      };
      const timer = this.#world.clock.after(timeoutMs, () => finish(onTimeout));
      this.#waiting.set(nonce, finish);
    });
  }
}
