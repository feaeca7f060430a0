import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  decodeEnvelope,
  readReport,
} from '../../../../../src/room/membership/signalling/messages.ts';
import { Sealer } from '../../../../../src/room/membership/signalling/sealing.ts';
import type { ChannelKind } from '../../../../../src/room/membership/signalling/signalling.ts';
import { newId, Signalling } from '../../../../../src/room/membership/signalling/signalling.ts';
import { readObserverZxids } from '../../../../../src/room/session/forwardedZxids.ts';
import { TestBrowser, TestRoom, testRandom } from '../testWorld.ts';
import { reportWith } from '../../memberStates.ts';

const key = testRandom(1).bytes(16);

describe('a sealed message', () => {
  it('opens with its own room and key, and with no other', () => {
    const sealed = new Sealer('a', key, testRandom(2)).seal('hello');
    expect(new Sealer('a', key, testRandom(3)).open(sealed)).toBe('hello');
    expect(new Sealer('b', key, testRandom(3)).open(sealed)).toBeNull();
    expect(new Sealer('a', testRandom(4).bytes(16), testRandom(3)).open(sealed)).toBeNull();
  });

  it('does not open after a change of one bit or with a part missing', async () => {
    const sealer = new Sealer('a', key, testRandom(2));
    const sealed = sealer.seal('hello');
    await fc.assert(
      fc.property(fc.nat(sealed.length * 8 - 1), (bit) => {
        const changed = Uint8Array.from(sealed);
        changed[bit >> 3] = (changed[bit >> 3] ?? 0) ^ (1 << (bit & 7));
        expect(sealer.open(changed)).toBeNull();
        expect(sealer.open(sealed.subarray(0, bit >> 3))).toBeNull();
      }),
    );
  });

  it('hides the room’s name from the relay', () => {
    expect(new Sealer('algebra', key, testRandom(2)).relayName).toMatch(/^[0-9a-f]{32}$/);
  });
});

describe('the report of a server', () => {
  const report = reportWith({ state: 'LEADING', zxid: '100000001' });

  it('has its epoch and the end of its log', () => {
    expect(readReport(report)).toEqual(report);
    expect(readReport({ ...report, epoch: undefined })).toBeUndefined();
  });

  it('is ignored if a zxid or an epoch in it is invalid', () => {
    for (const wrong of ['', '0x1', '10000000000000000', 3, null]) {
      expect(readReport({ ...report, zxid: wrong })).toBeUndefined();
      expect(readReport({ ...report, loggedZxid: wrong })).toBeUndefined();
      expect(readReport({ ...report, epoch: wrong })).toBeUndefined();
    }
  });
});

describe('the leader’s report about observers', () => {
  it('gives the zxid of each observer, and leaves out invalid ones', () => {
    const report = {
      observers: { 4: '100000003', 5: 'none', 6: 7 },
      observersLogged: { 4: '100000002' },
    };
    expect([...readObserverZxids(report, 'zxid')]).toEqual([[4, '100000003']]);
    expect([...readObserverZxids(report, 'loggedZxid')]).toEqual([[4, '100000002']]);
    for (const other of [{}, null, { observers: null }]) {
      expect([...readObserverZxids(other, 'zxid')]).toEqual([]);
    }
  });
});

describe('signalling', () => {
  function pair() {
    const taken: string[] = [];
    const also: ChannelKind[] = [];
    const sealer = new Sealer('a', key, testRandom(5));
    const receiver = new Signalling(newId(testRandom(6)), sealer, {
      received: (envelope, via) => taken.push(`${envelope.message.type} by ${via}`),
      receivedAgain: (_tab, via) => also.push(via),
    });
    const sender = new Signalling(newId(testRandom(7)), sealer, {
      received: () => {},
      receivedAgain: () => {},
    });
    const sent: Uint8Array[] = [];
    sender.addChannel({ kind: 'server', send: (sealed) => sent.push(sealed), close: () => {} });
    return { taken, also, receiver, sender, sent };
  }

  it('delivers a message once when two channels bring it, and notes that both reach the tab', () => {
    const { taken, also, receiver, sender, sent } = pair();
    sender.send(null, { type: 'hello' });
    for (const sealed of sent) {
      receiver.received(sealed, 'broadcast');
      receiver.received(sealed, 'server');
      receiver.received(sealed, 'server');
    }
    expect(taken).toEqual(['hello by broadcast']);
    expect(also).toEqual(['server', 'server']);
  });

  it('ignores messages for another tab', () => {
    const { taken, receiver, sender, sent } = pair();
    sender.send('0'.repeat(32), { type: 'goodbye' });
    for (const sealed of sent) receiver.received(sealed, 'server');
    expect(taken).toEqual([]);
  });

  it('does not trust a recording of an earlier tab', async () => {
    const room = new TestRoom(3, 11);
    const gone = room.open(new TestBrowser(3));
    const old = room.open(new TestBrowser(3));
    await room.clock.run(100);
    gone.claim();
    await room.clock.until(() => gone.result !== null);
    await room.clock.run(100);
    gone.close();
    old.close();
    const late = room.open(new TestBrowser(3));
    for (const sealed of gone.sealedSent) late.signalling.received(sealed, 'server');
    await room.clock.run(100);
    expect([...late.roster.members.keys()]).toEqual([]);
  });

  it('refuses every malformed envelope without throwing', async () => {
    await fc.assert(
      fc.property(fc.oneof(fc.string(), fc.json()), (text) => {
        expect(decodeEnvelope(text)).toBeNull();
      }),
    );
  });
});
