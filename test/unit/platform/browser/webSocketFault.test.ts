/** Telling a browser's WebSocket faults from those of the network and the room server. */

import { expect, test } from 'vitest';
import { WebSocketMonitor } from '../../../../src/platform/browser/net/webSocketFault.ts';

type Socket = (type: 'open' | 'message' | 'close') => void;

function setUp() {
  const time = { nowMs: 0 };
  const monitor = new WebSocketMonitor(() => time.nowMs);
  const start = (): Socket => {
    const socket = new EventTarget();
    monitor.watch(socket, 'ws://192.168.1.20:8080/signal');
    return (type) => void socket.dispatchEvent(new Event(type));
  };
  return { time, monitor, start };
}

function startSecond() {
  const all = setUp();
  const first = all.start();
  first('open');
  return { ...all, first, second: all.start() };
}

test('the browser is suspected only until a socket has opened once', () => {
  const { monitor, start } = setUp();
  start()('close');
  expect(monitor.fault).toEqual({ kind: 'noneOpened', host: '192.168.1.20:8080' });
  const socket = start();
  socket('open');
  socket('close');
  start()('close');
  expect(monitor.fault).toBeNull();
});

test('a second socket hangs if the first still receives messages 5 s later, until one opens', () => {
  const { time, monitor, start, first, second } = startSecond();
  time.nowMs = 4_000;
  first('message');
  expect(monitor.fault).toBeNull();
  time.nowMs = 10_000;
  second('close');
  const retry = start();
  first('message');
  expect(monitor.fault).toEqual({ kind: 'secondHangs' });
  retry('open');
  expect(monitor.fault).toBeNull();
});

test('a lost network is not a hanging socket', () => {
  const { time, monitor, start, first, second } = startSecond();
  time.nowMs = 20_000;
  second('close');
  expect(monitor.fault).toBeNull();
  first('close');
  const next = start();
  next('open');
  next('message');
  expect(monitor.fault).toBeNull();
});

test('a second socket that the room server refuses does not hang', () => {
  const { time, monitor, first, second } = startSecond();
  second('close');
  time.nowMs = 20_000;
  first('message');
  expect(monitor.fault).toBeNull();
});

test('a browser that has had two sockets open is never suspected', () => {
  const { time, monitor, start, first, second } = startSecond();
  second('open');
  second('close');
  start();
  time.nowMs = 20_000;
  first('message');
  expect(monitor.fault).toBeNull();
});
