import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { ByteQueue } from '../../../../src/core/base/byteQueue.ts';
import {
  MAX_ELECTION_MESSAGE_BYTES,
  type Notification,
  PREAMBLE_VERSION_ADDRESS_LIST,
  PREAMBLE_VERSION_ONE_ADDRESS,
  decodeNotification,
  encodeNotification,
  encodePreamble,
  frameElectionMessage,
  takeElectionMessage,
  takePreamble,
} from '../../../../src/core/wire/electionMessages.ts';
import { epoch, sid, zxid } from '../../../../src/core/wire/ids.ts';
import { JuteError, toBytes } from '../../../../src/core/wire/jute.ts';
import { fromHex, goldenFiles, plain, toHex } from './goldenFiles.ts';

interface Direction {
  readonly streamHex: string;
  readonly preamble?: {
    readonly protocolVersion: string;
    readonly sid: string;
    readonly addresses: string;
    readonly hex: string;
  };
  readonly messages: readonly CapturedMessage[];
  /** A partial message, cut off when the connection closed. */
  readonly unparsed?: string;
}
interface CapturedMessage {
  readonly stateName: string;
  readonly leader: string;
  readonly zxid: string;
  readonly electionEpoch: string;
  readonly peerEpoch: string;
  readonly version: number;
  readonly config: string;
  readonly hex: string;
}
interface Capture {
  readonly connections: readonly {
    readonly initiatorToAcceptor: Direction;
    readonly acceptorToInitiator: Direction;
  }[];
}

function queueOf(bytes: Uint8Array): ByteQueue {
  const queue = new ByteQueue();
  queue.push(bytes);
  return queue;
}

/** Reads one direction of a connection byte by byte; returns its preamble and messages. */
function readDirection(stream: Uint8Array, hasPreamble: boolean) {
  const queue = new ByteQueue();
  const messages: Uint8Array[] = [];
  let preamble = null;
  for (const byte of stream) {
    queue.push(Uint8Array.of(byte));
    if (hasPreamble && preamble === null) preamble = takePreamble(queue);
    else {
      const message = takeElectionMessage(queue);
      if (message !== null) messages.push(message);
    }
  }
  return { preamble, messages, rest: toHex(queue.take(queue.length)) };
}

describe('streams of the election port, captured from ZooKeeper', () => {
  for (const file of goldenFiles('election')) {
    it(`${file.name}: round-trip byte for byte`, () => {
      const { connections } = file.content as Capture;
      const directions = connections.flatMap((one) => [
        one.initiatorToAcceptor,
        one.acceptorToInitiator,
      ]);
      expect(directions.length).toBeGreaterThan(0);
      for (const direction of directions) {
        const expected = direction.preamble;
        const read = readDirection(fromHex(direction.streamHex), expected !== undefined);
        if (expected && read.preamble) {
          expect(plain(read.preamble)).toEqual({
            sid: expected.sid,
            addresses: expected.addresses.split('|'),
          });
          const version =
            expected.protocolVersion === '-65536'
              ? PREAMBLE_VERSION_ONE_ADDRESS
              : PREAMBLE_VERSION_ADDRESS_LIST;
          expect(toHex(encodePreamble(read.preamble, version))).toBe(expected.hex);
        }
        expect(read.messages).toHaveLength(direction.messages.length);
        expect(read.rest).toBe(direction.unparsed ?? '');
        read.messages.forEach((message, index) => {
          const notification = decodeNotification(message);
          expect(direction.messages[index]).toMatchObject({
            stateName: notification.state,
            leader: String(notification.leader),
            zxid: String(notification.zxid),
            electionEpoch: String(notification.electionEpoch),
            peerEpoch: String(notification.peerEpoch),
            version: notification.version,
            config: notification.config,
            hex: toHex(frameElectionMessage(encodeNotification(notification))),
          });
        });
      }
    });
  }
});

const vote: Notification = {
  version: 2,
  state: 'LOOKING',
  leader: sid(3),
  zxid: zxid(0x5_0000_0007n),
  electionEpoch: 1n,
  peerEpoch: epoch(5),
  config: 'version=0',
};

describe('a notification from an older server', () => {
  it('without a configuration is treated as version 0, regardless of its version field', () => {
    for (const version of [0, 1] as const) {
      const bytes = encodeNotification({ ...vote, version, config: null });
      expect(bytes).toHaveLength(40);
      expect(decodeNotification(bytes)).toEqual({ ...vote, version: 0, config: null });
    }
  });

  it('without a peer epoch gets it from the zxid', () => {
    const bytes = encodeNotification(vote).subarray(0, 28);
    expect(decodeNotification(bytes)).toEqual({ ...vote, version: 0, config: null });
  });
});

describe('a malformed notification', () => {
  const refused = (bytes: Uint8Array): void => {
    expect(() => decodeNotification(bytes)).toThrow(JuteError);
  };
  const withConfigLength = (length: number): Uint8Array => {
    const bytes = encodeNotification(vote);
    new DataView(bytes.buffer, bytes.byteOffset).setInt32(40, length);
    return bytes;
  };

  it('is rejected if it is too short', () => {
    for (let length = 0; length < 28; length++)
      refused(encodeNotification(vote).subarray(0, length));
  });

  it('is rejected if it ends inside a field', () => {
    for (const length of [29, 35, 36, 39, 41, 43, 44, 47, 50]) {
      refused(encodeNotification(vote).subarray(0, length));
    }
  });

  it('is rejected if its configuration length is negative', () => {
    for (const length of [-1, -2, -0x80000000]) refused(withConfigLength(length));
  });

  it('is rejected if its configuration length exceeds the message', () => {
    for (const length of [10, 1000, 0x7fffffff]) refused(withConfigLength(length));
  });

  it('is rejected if its state is unknown', () => {
    for (const state of [-1, 4, 99]) {
      const bytes = encodeNotification(vote);
      new DataView(bytes.buffer, bytes.byteOffset).setInt32(0, state);
      refused(bytes);
    }
  });

  it('of random bytes either decodes or throws JuteError', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 80 }), (bytes) => {
        try {
          decodeNotification(bytes);
        } catch (error) {
          expect(error).toBeInstanceOf(JuteError);
        }
      }),
    );
  });
});

describe('a preamble', () => {
  it('from ZooKeeper 3.4 is only the sid', () => {
    const queue = queueOf(toBytes((writer) => writer.long(7n)));
    expect(takePreamble(queue)).toEqual({ sid: sid(7), addresses: [] });
  });

  it('with an unknown protocol version is rejected', () => {
    const queue = queueOf(toBytes((writer) => writer.long(-65530n)));
    expect(() => takePreamble(queue)).toThrow(JuteError);
  });

  it('with an out-of-range address length is rejected', () => {
    for (const length of [-1, 0, 2049, 0x7fffffff]) {
      const queue = queueOf(
        toBytes((writer) => {
          writer.long(PREAMBLE_VERSION_ONE_ADDRESS);
          writer.long(1n);
          writer.int(length);
        }),
      );
      expect(() => takePreamble(queue)).toThrow(JuteError);
    }
  });
});

it('an election message with an invalid length is rejected before its body arrives', () => {
  for (const length of [-1, 0, MAX_ELECTION_MESSAGE_BYTES + 1]) {
    const queue = queueOf(toBytes((writer) => writer.int(length)));
    expect(() => takeElectionMessage(queue)).toThrow(JuteError);
  }
});
