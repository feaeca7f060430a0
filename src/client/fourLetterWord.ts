/** Sends a four-letter word over its own connection, as `echo stat | nc host 2181` does. It opens no session. */

import type { Clock } from '../core/ports/clock.ts';
import type { Address, Network } from '../core/ports/network.ts';

const REPLY_TIMEOUT_MS = 10_000;
/** Maximum reply size. It is far more than a busy server prints, but small enough for a page to buffer. */
const MAX_REPLY_BYTES = 4 * 1024 * 1024;

/** Resolves with everything the server prints. Rejects with a readable `Error` if it prints nothing. */
export function askFourLetterWord(
  { clock, network }: { readonly clock: Clock; readonly network: Pick<Network, 'connect'> },
  address: Address,
  word: string,
): Promise<string> {
  return new Promise((resolve, reject) => {
    const decoder = new TextDecoder();
    let text = '';
    let byteCount = 0;
    const fail = (problem: string): void => {
      timeout.cancel();
      connection.destroy();
      reject(new Error(`${address} ${problem}`));
    };
    const timeout = clock.after(REPLY_TIMEOUT_MS, () => fail('does not answer'));
    const connection = network.connect(address, 'client', {
      opened: () => void connection.write(new TextEncoder().encode(word)),
      received: (bytes) => {
        byteCount += bytes.length;
        text += decoder.decode(bytes, { stream: true });
        if (byteCount > MAX_REPLY_BYTES) fail('sent too large a reply');
      },
      drained: () => {},
      closed: (reason) => {
        if (reason.kind !== 'ended') return fail(`cannot be asked: ${reason.message}`);
        if (text === '') return fail('closed the connection without an answer');
        timeout.cancel();
        resolve(text);
      },
    });
  });
}
