/** A fault applies to a learner's connection even if a SASL handshake precedes its first packet. */

import { expect, test } from 'vitest';
import { encodeAuthPacket } from '../../../src/core/wire/quorumAuthPackets.ts';
import { SaslSkipper } from '../../../src/faults/handshake.ts';

const FIRST_PACKET = Array.from({ length: 40 }, (_, index) => index);
const HANDSHAKE = [0, 300].flatMap((sizeBytes) => [
  ...encodeAuthPacket({ status: 0, token: new Uint8Array(sizeBytes) }),
]);

test.each([1, 7, 1_000])(
  'only the bytes after the handshake remain, in pieces of %i',
  (pieceBytes) => {
    for (const stream of [FIRST_PACKET, [...HANDSHAKE, ...FIRST_PACKET]]) {
      const skipper = new SaslSkipper();
      const remaining: number[] = [];
      for (let at = 0; at < stream.length; at += pieceBytes) {
        remaining.push(...skipper.skip(Uint8Array.from(stream.slice(at, at + pieceBytes))));
      }
      expect(remaining).toEqual(FIRST_PACKET);
    }
  },
);
