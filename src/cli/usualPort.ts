/**
 * Chooses the room server's port when none is named. Browsers store rooms per port, so only the very first start may move
 * to a free one. It records its port, and every later start uses that.
 */

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { errorMessage } from '../core/base/errors.ts';
import { errorCodeOf } from '../platform/node/errorCode.ts';
import { type Listener, type ListenOptions, PortTakenError } from '../roomServer/listener.ts';

const HEALTH_TIMEOUT_MS = 2_000;

export const findPortFile = (env: NodeJS.ProcessEnv): string =>
  join(env['XDG_STATE_HOME'] || join(homedir(), '.local', 'state'), 'tabkeeper', 'port');

interface Options<Server> {
  readonly file: string;
  /** The port that the very first start tries first. */
  readonly firstPort: number;
  readonly listen: (options: Omit<ListenOptions, 'host'>) => Promise<Server>;
  readonly report: (line: string) => void;
}

type Outcome<Server> =
  | { readonly kind: 'started'; readonly server: Server }
  /** Another Tabkeeper has the port. */
  | { readonly kind: 'running'; readonly port: number };

/** @throws Error with a message for the user if another program has the port */
export async function listenOnUsualPort<Server extends Listener>({
  file,
  firstPort,
  listen,
  report,
}: Options<Server>): Promise<Outcome<Server>> {
  const recorded = readPort(file);
  const port = recorded ?? firstPort;
  let server: Server;
  try {
    server = await listen({ port, nextIfTaken: false });
  } catch (error) {
    if (!(error instanceof PortTakenError)) throw error;
    if (await isTabkeeper(port)) return { kind: 'running', port };
    if (recorded !== null) {
      throw new Error(
        `Port ${port} is taken, and your browser stores your rooms under that port. Stop the program that has it, which may be Tabkeeper with --https. To start without those rooms: npm start -- --port 9000`,
      );
    }
    server = await listen({ port, nextIfTaken: true });
  }
  if (recorded !== null) return { kind: 'started', server };
  try {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, `${server.port}\n`);
  } catch (error) {
    // The next start tries the first port again, so that one needs no record.
    if (server.port === port) return { kind: 'started', server };
    await server.close();
    throw new Error(
      `Port ${port} is taken, and another cannot be recorded for the next start (${errorMessage(error)}). Name one: npm start -- --port 9000`,
    );
  }
  if (server.port !== port) {
    report(
      `Port ${port} is taken, so Tabkeeper uses port ${server.port} from now on. If you have rooms at port ${port}, free it and delete ${file}.`,
    );
  }
  return { kind: 'started', server };
}

function readPort(file: string): number | null {
  let text: string;
  try {
    text = readFileSync(file, 'utf8').trim();
  } catch (error) {
    // A service's account may have no home folder that it can enter.
    if (['ENOENT', 'ENOTDIR', 'EACCES'].includes(String(errorCodeOf(error)))) return null;
    throw error;
  }
  if (/^[1-9]\d*$/.test(text) && Number(text) <= 65_535) return Number(text);
  throw new Error(`${file} should contain the port of your rooms. Correct it, or delete it.`);
}

/** Whatever fails to answer as `/health` does is another program. */
async function isTabkeeper(port: number): Promise<boolean> {
  const signal = AbortSignal.timeout(HEALTH_TIMEOUT_MS);
  const health: unknown = await fetch(`http://127.0.0.1:${port}/health`, {
    signal,
    redirect: 'error',
  })
    .then((response) => response.json())
    .catch(() => null);
  return typeof health === 'object' && health !== null && 'rooms' in health && 'tabs' in health;
}
