/** Two retransmitters on a carrier that drops messages. */

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Retransmitter } from '../../../../src/room/transport/retransmitter.ts';

function makeEnd() {
  const outbox: (readonly unknown[])[] = [];
  const sent: unknown[] = [];
  const delivered: unknown[] = [];
  const stream = new Retransmitter(
    (message) => outbox.push(message),
    (frames) => delivered.push(...frames),
  );
  const send = () => {
    sent.push(['message', 1, `text ${sent.length}`]);
    stream.send(sent.slice(-1));
  };
  return { outbox, sent, delivered, stream, send };
}

type End = ReturnType<typeof makeEnd>;

function deliverOne(from: End, to: End): void {
  const message = from.outbox.shift();
  if (message !== undefined) to.stream.received(message);
}

function deliverAll(a: End, b: End): void {
  for (let count = 0; a.outbox.length + b.outbox.length > 0; count++) {
    expect(count, 'messages before the link is quiet').toBeLessThan(10_000);
    deliverOne(a, b);
    deliverOne(b, a);
  }
}

test('frames arrive once and in order whatever is dropped, at the latest after a heartbeat', async () => {
  const action = fc.constantFrom('send', 'deliver', 'drop', 'heartbeat');
  await fc.assert(
    fc.property(
      fc.array(fc.tuple(fc.boolean(), action), { maxLength: 80, size: 'max' }),
      (steps) => {
        const [a, b] = [makeEnd(), makeEnd()];
        for (const [isA, step] of steps) {
          const [from, to] = isA ? [a, b] : [b, a];
          if (step === 'send') from.send();
          else if (step === 'deliver') deliverOne(from, to);
          else if (step === 'drop') from.outbox.shift();
          else from.stream.sendHeartbeat();
          expect(to.delivered).toEqual(from.sent.slice(0, to.delivered.length));
        }
        a.stream.sendHeartbeat();
        b.stream.sendHeartbeat();
        deliverAll(a, b);
        expect([b.delivered, a.delivered]).toEqual([a.sent, b.sent]);
      },
    ),
  );
});

test('a gap is requested once, and only unacknowledged batches are sent again', () => {
  const [a, b] = [makeEnd(), makeEnd()];
  for (let count = 0; count < 10; count++) a.send();
  a.outbox.splice(7, 1);
  while (a.outbox.length > 0) deliverOne(a, b);
  expect(b.outbox).toHaveLength(1);
  deliverOne(b, a);
  expect(a.outbox.map(([, frame]) => frame)).toEqual(a.sent.slice(7));
});
