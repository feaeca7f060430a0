/** Which of a tab's connections a fault breaks, and which ends are notified. */

import { beforeEach, describe, expect, it } from 'vitest';
import { GatedPipes } from '../../../../src/room/member/gatedPipes.ts';
import { HEALTHY } from '../../../../src/faults/serverCondition.ts';
import { ServerFaults } from '../../../../src/faults/serverFaults.ts';
import type { PipeHandler } from '../../../../src/room/transport/pipe.ts';
import type { PipeHeader } from '../../../../src/room/transport/pipeMux.ts';
import { SimClock, SimTime } from '../../../../src/platform/sim/simClock.ts';
import { sessionId } from '../../../../src/core/wire/ids.ts';

const SESSION = 0x100002f3a8d0000n;

let gate: ServerFaults;
let pipes: GatedPipes;
let happened: string[];

beforeEach(() => {
  gate = new ServerFaults(new SimClock(new SimTime()));
  pipes = new GatedPipes(gate);
  happened = [];
});

/** A connection of server 1. `answer`: what the server sends. */
function connect(name: string, header: Pick<PipeHeader, 'port' | 'from'>) {
  let answer = (_bytes: Uint8Array): void => {};
  const outside: PipeHandler = pipes.accept(
    { ...header, to: 1 },
    { send: () => {}, close: () => happened.push(`${name} outside`) },
    (kept) => {
      answer = (bytes) => kept.send(bytes);
      return {
        message: () => happened.push(`${name} heard`),
        closed: () => happened.push(`${name} inside`),
      };
    },
  );
  return { outside, answer };
}

function named(offset: number, session: bigint): Uint8Array {
  const bytes = new Uint8Array(44);
  new DataView(bytes.buffer).setBigInt64(offset, session);
  return bytes;
}

describe('a fault that breaks connections', () => {
  it('closes both ends of the connections with that server, and no others', () => {
    connect('quorum 2', { port: 'quorum', from: 2 });
    connect('quorum 3', { port: 'quorum', from: 3 });
    pipes.break(2);
    expect(happened).toEqual(['quorum 2 outside', 'quorum 2 inside']);
  });

  it.each([false, true])('drops the messages that are held (other end closed: %s)', (isClosed) => {
    const { outside } = connect('quorum', { port: 'quorum', from: 2 });
    gate.apply({ ...HEALTHY, delays: [[2, Infinity]] });
    outside.message(new Uint8Array(1));
    if (isClosed) outside.closed('its server has crashed');
    pipes.break(2);
    gate.apply(HEALTHY);
    expect(happened).toEqual(['quorum outside', 'quorum inside']);
  });

  it('finds a client by its session, and refuses it when it reconnects', () => {
    const client = connect('first', { port: 'client', from: 0 });
    const other = connect('other', { port: 'client', from: 0 });
    for (const { outside } of [client, other]) outside.message(named(20, 0n));
    client.answer(named(12, SESSION));
    other.answer(named(12, SESSION + 1n));
    happened = [];

    gate.apply({ ...HEALTHY, cutOff: [sessionId(SESSION)] });
    pipes.cutOffChanged();
    expect(happened).toEqual(['first outside', 'first inside']);

    const again = connect('again', { port: 'client', from: 0 });
    again.outside.message(named(20, SESSION));
    expect(happened.slice(2)).toEqual(['again outside', 'again inside']);

    gate.apply(HEALTHY);
    connect('healed', { port: 'client', from: 0 }).outside.message(named(20, SESSION));
    expect(happened.at(-1)).toBe('healed heard');
  });
});
