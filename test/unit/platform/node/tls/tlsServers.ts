/** Servers with TLS on real sockets, in this process. Everything is removed when the test ends. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { LogProbe } from '../../../../../src/cli/serverLog.ts';
import { parseZooCfg } from '../../../../../src/core/config/zooCfg.ts';
import { startPeer } from '../../../../../src/core/quorum/quorumPeerMain.ts';
import type { RunningPeer } from '../../../../../src/core/quorum/runningPeer.ts';
import { MemoryDisk } from '../../../../../src/core/storage/memoryDisk.ts';
import { sid } from '../../../../../src/core/wire/ids.ts';
import { nodeClock, nodeRandom } from '../../../../../src/platform/node/nodeClock.ts';
import { readJaas } from '../../../../../src/platform/node/readJaas.ts';
import { TcpNetwork } from '../../../../../src/platform/node/tcpNetwork.ts';
import { serverSecurity } from '../../../../../src/platform/node/tls/serverSecurity.ts';
import { until } from '../../../../interop/frame/until.ts';
import { reservePorts } from '../../../../interop/frame/ports.ts';
import type { Identity } from './certificates.ts';
import { configPath } from '../../../cli/configPath.ts';

export const HOST = '127.0.0.1';

export interface TlsServer {
  log(): string;
  readonly peer: RunningPeer;
  /** Resolves when the log contains the text. */
  logs(text: string): Promise<unknown>;
  stop(): Promise<void>;
}

/** Writes a temporary file and returns its path, in a form that `zoo.cfg` accepts on Windows too. */
export function temporaryFile(name: string, content: string | Uint8Array): string {
  const folder = mkdtempSync(join(tmpdir(), 'tabkeeper-tls-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, name).replaceAll('\\', '/');
  writeFileSync(file, content);
  return file;
}

/** Returns a function that gives another free port each time. */
export async function freePorts(): Promise<() => number> {
  const block = await reservePorts();
  onTestFinished(() => block.release());
  const ports = [...block.ports];
  return () => ports.shift() ?? 0;
}

export const storeLines = (
  prefix: 'ssl' | 'ssl.quorum',
  own: Identity,
  trusted: string,
): readonly string[] => [
  `${prefix}.keyStore.location=${configPath(temporaryFile('key.pem', own.key + own.cert))}`,
  `${prefix}.trustStore.location=${configPath(temporaryFile('trust.pem', trusted))}`,
];

export function startServer(lines: readonly string[], myid = 1): TlsServer {
  const text = ['dataDir=data', 'preAllocSize=1', '4lw.commands.whitelist=*', ...lines].join('\n');
  const { config, tls } = parseZooCfg(text, { myid: String(myid), dynamicConfig: null, readJaas });
  let log = '';
  const write = (line: string): void => void (log += `${line}\n`);
  const world = {
    clock: nodeClock,
    random: nodeRandom,
    network: new TcpNetwork(serverSecurity(tls, write)),
    disk: new MemoryDisk(new Map(), nodeClock),
    probe: new LogProbe(sid(myid), () => {}, { clock: nodeClock, write }),
  };
  const peer = startPeer(config, world, { environment: [] });
  const stop = () => new Promise<void>((resolve) => peer.stop(resolve));
  onTestFinished(async ({ task }) => {
    if (task.result?.state === 'fail') console.error(log);
    await stop();
  });
  return {
    peer,
    stop,
    log: () => log,
    logs: (part) => until(`the log says "${part}"`, () => log.includes(part)),
  };
}

export const allServe = (...servers: readonly TlsServer[]): Promise<unknown> =>
  until('the servers serve', () => servers.every(({ peer }) => peer.status().serving));
