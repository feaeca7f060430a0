/** What a room's members do when a peer, or their own queue, goes past a limit. */

import { expect, it, vi } from 'vitest';
import { SimClock, SimTime } from '../../../src/platform/sim/simClock.ts';
import { BatchingProbe } from '../../../src/room/session/batchingProbe.ts';
import { ByteSocket, MAX_QUEUED_BYTES } from '../../../src/room/transport/byteSocket.ts';
import { PendingPipe } from '../../../src/room/transport/pendingPipe.ts';
import { PipeMux } from '../../../src/room/transport/pipeMux.ts';
import { PipeNetwork } from '../../../src/room/transport/pipeNetwork.ts';
import { WaitingDials } from '../../../src/room/transport/waitingDials.ts';
import { MAX_CLIENT_COUNT } from '../../../src/room/session/serverSearch.ts';
import { scene } from './scene.ts';
import { stateWith } from './memberStates.ts';

const HEADER = { port: 'quorum', to: 1, from: 2 } as const;
const idOf = (count: number): string => count.toString(16).padStart(32, '0');
const repeat = <T>(length: number, make: (count: number) => T): T[] =>
  Array.from({ length }, (_, count) => make(count));

it('a socket breaks instead of queueing without end', async () => {
  const closed = vi.fn();
  const socket = new ByteSocket(1, 'tab-2', { opened() {}, received() {}, drained() {}, closed });
  socket.write(new Uint8Array(MAX_QUEUED_BYTES));
  await new Promise(setImmediate);
  expect(closed).not.toHaveBeenCalled();
  socket.write(new Uint8Array(1));
  await vi.waitFor(() => expect(JSON.stringify(closed.mock.calls)).toContain('bytes are queued'));
});

it('only 64 dials wait for a link', () => {
  const time = new SimTime();
  const dials = new WaitingDials(new SimClock(time), 3_000);
  const closed = vi.fn();
  repeat(65, () => dials.add('quorum', new PendingPipe({ message() {}, closed })));
  time.runFor(1);
  expect(closed.mock.calls).toEqual([['too many dials wait for this link']]);
});

it('only 64 connections wait for a listener', async () => {
  const network = new PipeNetwork(1, vi.fn(), new SimClock(new SimTime()));
  const close = vi.fn();
  repeat(65, () => network.incoming(HEADER, { send() {}, close }));
  await new Promise(setImmediate);
  expect(close).toHaveBeenCalledTimes(1);
});

it('a peer can open only 4,096 pipes', () => {
  const incoming = vi.fn(() => ({ message() {}, closed() {} }));
  const mux = new PipeMux({ post() {} }, 'first', incoming);
  mux.received(repeat(4_097, (count) => ['open', 2 * count + 2, HEADER]));
  expect([incoming.mock.calls.length, mux.pipes.size]).toEqual([4_096, 4_096]);
});

it('a burst of events loses its oldest, and counts them', () => {
  const send = vi.fn();
  const probe = new BatchingProbe(1n as never, new SimClock(new SimTime()), send);
  probe.watch(['peer'], 100);
  repeat(10_002, (count) => probe.emit({ topic: 'peer', type: 'warning', message: `${count}` }));
  probe.flush();
  const [[records, missedCount] = []] = send.mock.calls;
  expect([records[0].event.message, missedCount]).toEqual(['2', 2]);
});

it('a tab keeps track of 128 others at most', async () => {
  const { a, open } = scene();
  const { roster } = (await open(a)).session;
  const state = stateWith();
  const message = { type: 'state', state, answer: false } as const;
  repeat(130, (count) =>
    roster.received({ from: idOf(count), to: roster.tab, sequence: 1, message }, 'server'),
  );
  expect(roster.members.size).toBe(128);
});

it('a server accepts no more clients once it is full', async () => {
  const { a, open } = scene(1);
  const { clients } = (await open(a)).session;
  repeat(MAX_CLIENT_COUNT + 1, (count) =>
    clients.signalled(idOf(count), { kind: 'ask' }, 'server'),
  );
  expect(clients.count).toBe(MAX_CLIENT_COUNT);
});
