/**
 * Apache ZooKeeper answers votes on one thread and elects on another. So its answer "I follow server 3" can be sent
 * after the vote with which it has started the next election. Our servers send in order, so this fault delays their answers.
 */

import { decodeNotification } from '../../../src/core/wire/electionMessages.ts';
import type { SimNetwork } from '../../../src/platform/sim/simNetwork.ts';
import { msText, type ScatteredFaultKind } from './faultKind.ts';

const LENGTH_PREFIX_BYTES = 4;
/** A preamble starts with a negative version, and a notification with its length. */
const PREAMBLE_FIRST_BYTE = 0xff;

/** Delays what servers with a leader send on the election port. Their later votes overtake it. */
export function delayAnswers(network: SimNetwork, delayMs: number): void {
  network.electionDelayMs = (bytes) =>
    bytes[0] === PREAMBLE_FIRST_BYTE ||
    decodeNotification(bytes.subarray(LENGTH_PREFIX_BYTES)).state === 'LOOKING'
      ? 0
      : delayMs;
}

/** It is never repaired, since it is normal for Apache's servers. */
export const lateAnswers: ScatteredFaultKind<{ readonly delayMs: number }> = {
  text: ({ delayMs }) => `answers to votes are sent ${msText(delayMs)} late from now on`,
  stream: 'lateAnswers',
  draw: ({ random }) => ({ delayMs: random.between(1, 30) }),
  inject: ({ delayMs }, { network }) => {
    delayAnswers(network, delayMs);
    return true;
  },
  repair: null,
};
