/** Only the very first start of the room server may move to another port. */

import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, expect, it, onTestFinished } from 'vitest';
import { findPortFile, listenOnUsualPort } from '../../../src/cli/usualPort.ts';
import { startRoomServer } from '../../../src/roomServer/roomServer.ts';

const HOST = '127.0.0.1';

let folder: string;
let file: string;
let reports: string[];

beforeEach(() => {
  const own = mkdtempSync(join(tmpdir(), 'tabkeeper-port-'));
  [folder, file, reports] = [own, findPortFile({ XDG_STATE_HOME: own }), []];
  return () => rmSync(own, { recursive: true });
});

/** Another program. */
async function occupy(wanted = 0): Promise<{ port: number; leave: () => Promise<void> }> {
  const server = createServer((_request, response) => response.end('{"status":"ok"}'));
  await once(server.listen(wanted, HOST), 'listening');
  const leave = () => new Promise<void>((closed) => server.close(() => closed()));
  onTestFinished(leave);
  return { port: (server.address() as AddressInfo).port, leave };
}

async function start(firstPort: number) {
  const outcome = await listenOnUsualPort({
    file,
    firstPort,
    listen: (where) =>
      startRoomServer({ ...where, host: HOST, appFolder: folder, certificate: null }),
    report: (line) => reports.push(line),
  });
  if (outcome.kind === 'started') onTestFinished(() => outcome.server.close());
  return outcome;
}

/** Returns the port that it had. */
async function startAndStop(firstPort: number): Promise<number> {
  const outcome = await start(firstPort);
  if (outcome.kind !== 'started') return expect.unreachable('it did not start');
  await outcome.server.close();
  return outcome.server.port;
}

async function findFreePort(): Promise<number> {
  const { port, leave } = await occupy();
  await leave();
  return port;
}

it('the first start moves on from a taken port, and later ones stay there when it is free again', async () => {
  const { port, leave } = await occupy();
  const chosen = await startAndStop(port);
  expect(chosen).toBeGreaterThan(port);
  await leave();
  expect(await startAndStop(port)).toBe(chosen);
  expect(reports).toEqual([expect.stringContaining(`uses port ${chosen} from now on`)]);
});

it('a later start stops if another program has its port', async () => {
  const port = await startAndStop(await findFreePort());
  await occupy(port);
  await expect(start(port)).rejects.toThrow(`Port ${port} is taken, and your browser stores`);
});

it('a start finds the Tabkeeper that has the port, also if that recorded none', async () => {
  const port = await findFreePort();
  await start(port);
  expect(await start(port)).toEqual({ kind: 'running', port });
  rmSync(file);
  expect(await start(port)).toEqual({ kind: 'running', port });
  expect(existsSync(file)).toBe(false);
});

it('a start that cannot record its port does not move', async () => {
  writeFileSync(join(folder, 'tabkeeper'), 'not a folder');
  const { port, leave } = await occupy();
  await expect(start(port)).rejects.toThrow('another cannot be recorded');
  await leave();
  expect(await startAndStop(port)).toBe(port);
});

it('a damaged record is named, and not replaced', async () => {
  const port = await startAndStop(await findFreePort());
  writeFileSync(file, 'eighty');
  await expect(start(port)).rejects.toThrow(`${file} should contain the port`);
});
