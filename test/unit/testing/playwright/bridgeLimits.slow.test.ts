/** ZooKeeper's limits at a test's bridge, in front of a server that has none. */

import { expect, onTestFinished, test, vi } from 'vitest';
import { askFourLetterWord } from '../../../../src/client/fourLetterWord.ts';
import type { ConnectionHandler } from '../../../../src/core/ports/network.ts';
import { nodeClock } from '../../../../src/platform/node/nodeClock.ts';
import { TcpNetwork } from '../../../../src/platform/node/tcpNetwork.ts';
import { formatSeatHost } from '../../../../src/room/membership/seats/seats.ts';
import { Ensemble } from '../../../../src/testing/ensemble.ts';
import { limitClients } from '../../../../src/testing/playwright/bridgeLimits.ts';

async function start(maxClientCnxns: number, answersOnlySrvr: boolean) {
  const ensemble = await Ensemble.start();
  onTestFinished(() => ensemble.close());
  const tcp = new TcpNetwork();
  const refused = vi.fn();
  const network = limitClients(
    { connect: (_, port, handler) => tcp.connect(ensemble.connectString, port, handler) },
    { maxClientCnxns, answersOnlySrvr, refused },
  );
  const ask = (word: string, server = 1): Promise<string> =>
    askFourLetterWord({ clock: nodeClock, network }, formatSeatHost(server), word);
  const open = (more: Partial<ConnectionHandler> = {}) => {
    const handler = { opened() {}, received() {}, drained() {}, closed() {}, ...more };
    return network.connect(formatSeatHost(1), 'client', handler);
  };
  return { ask, open, refused };
}

test('each server has its own limit, and a connection that either side closes no longer counts', async () => {
  const { ask, open, refused } = await start(2, false);
  const [first] = [open(), open()];
  await expect(ask('ruok')).rejects.toThrow('without an answer');
  expect(await ask('ruok', 2)).toBe('imok');
  first.close();
  expect([await ask('ruok'), await ask('ruok')]).toEqual(['imok', 'imok']);
  expect(refused.mock.calls).toEqual([[1]]);
});

test('only srvr is answered, even if a word arrives in pieces', async () => {
  const { ask, open } = await start(0, true);
  expect(await ask('srvr')).toContain('Mode: standalone');
  const answer = await new Promise<Uint8Array>((received) => {
    const connection = open({ received });
    for (const piece of ['ru', 'ok']) connection.write(Buffer.from(piece));
  });
  expect(Buffer.from(answer).toString()).toMatch(/^ruok is not executed/);
});
