/** `tabkeeper join`: runs one server of a room in this process, until it is stopped. */

import { parseArgs } from 'node:util';
import { waitForStaleLocks } from '../platform/node/directoryLock.ts';
import { takeInvitation } from './linkArgument.ts';
import { RejoiningMember } from './rejoiningMember.ts';
import { log, LogProbe } from './serverLog.ts';
import { sid as sidOf } from '../core/wire/ids.ts';
import { exitAfterFlush } from './exitAfterFlush.ts';

/** @throws Error with a message for the user */
export async function runJoin(args: readonly string[]): Promise<void> {
  const { values, positionals } = parseArgs({
    args: [...args],
    allowPositionals: true,
    options: { data: { type: 'string' }, sid: { type: 'string' } },
  });
  const [link, ...more] = positionals;
  const { data: folder, sid = null } = values;
  if (link === undefined || more.length > 0 || folder === undefined) {
    throw new Error(
      '"join" takes a room’s link in quotes, or - to read it from standard input, and a folder for the data: tabkeeper join "http://..." --data my-room',
    );
  }
  const invitation = await takeInvitation('join', link, sid);
  await waitForStaleLocks(folder);
  const member = new RejoiningMember(invitation, folder, {
    log: (level, text) => log(level, text, 'room'),
    probe: (server) => new LogProbe(sidOf(server), () => undefined),
    failed: (reason) => {
      log('ERROR', reason);
      void stop(1);
    },
  });
  let stopping: Promise<void> | null = null;
  const stop = (exitCode: number): Promise<void> => {
    stopping ??= member.leave().then(() => exitAfterFlush(exitCode));
    return stopping;
  };
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => void stop(0));
  try {
    await member.join();
  } catch (error) {
    // The user pressed Ctrl+C while the server was waiting for a seat.
    if (stopping !== null) return;
    await stop(1);
    throw error;
  }
}
