/** Connects a console to a room, whose servers are named `tab-1`, `tab-2` and so on. */

import { openClient } from '../../../platform/browser/openClient.ts';
import { parseConnectString } from '../../../client/connectString.ts';
import { askFourLetterWord } from '../../../client/fourLetterWord.ts';
import { readOnlyOptions } from '../../../client/readOnlyMode.ts';
import type { World } from '../../../core/ports/world.ts';
import type { RoomAdmin } from '../../../room/membership/admin.ts';
import {
  formatSeatHost,
  parseSeatAddress,
  ANY_SERVER,
} from '../../../room/membership/seats/seats.ts';
import { validatePath } from './command.ts';
import { CommandError } from './commandLine.ts';
import type { ConsoleWorld } from './console.ts';

/**
 * As short as the timeout of the page's own session, so that a closed tab's ephemeral znodes
 * disappear soon.
 */
const SESSION_TIMEOUT_MS = 10_000;
const MAX_RECONNECT_PAUSE_MS = 500;

export type ConsoleServer = Pick<RoomAdmin, 'status' | 'members' | 'right'> & {
  readonly clientWorld: Pick<World, 'clock' | 'network' | 'random'>;
  /** The console then behaves like `zkCli.sh -r`. */
  readonly readOnlyMode?: boolean;
  readonly control?: RoomAdmin['control'];
};

export function roomConsole(server: ConsoleServer): ConsoleWorld {
  const addressOf = (sid: number): string => `${formatSeatHost(sid)}:2181`;
  const home = server.right === 'watch' ? ANY_SERVER : addressOf(Number(server.status().sid));
  const control = server.right === 'unguarded' ? undefined : server.control?.();
  return {
    home,
    // No client of a room may reconfigure, so a tab with the control link sends a signed order to
    // the leader instead. A tab with another invite link gets the reason for the refusal.
    reconfigure: control && (async (request) => (await control).reconfigure(request)),
    connect: (address) =>
      openClient(
        server.clientWorld,
        {
          ...(address === home ? { addresses: [home] } : connectString(address)),
          sessionTimeoutMs: SESSION_TIMEOUT_MS,
          maxReconnectPauseMs: MAX_RECONNECT_PAUSE_MS,
          isBesideServer: address === home && home !== ANY_SERVER,
          ...readOnlyOptions({ canBeReadOnly: server.readOnlyMode === true }),
        },
        server.right,
      ),
    servers: () =>
      server
        .members()
        .filter(({ presence }) => presence === 'here')
        .map(({ sid }) => addressOf(Number(sid))),
    ask: (address, word) => askFourLetterWord(server.clientWorld, address, word),
  };
}

function connectString(text: string): ReturnType<typeof parseConnectString> {
  const parsed = parseOrThrow(text);
  validatePath(parsed.chroot);
  const unknownAddress = parsed.addresses.find((address) => parseSeatAddress(address) === null);
  if (unknownAddress === undefined) return parsed;
  throw new CommandError(
    `"${unknownAddress}" is not a server of this room. Use tab-1:2181, tab-2:2181 and so on.`,
  );
}

function parseOrThrow(text: string): ReturnType<typeof parseConnectString> {
  try {
    return parseConnectString(text);
  } catch (error) {
    if (error instanceof Error) throw new CommandError(error.message);
    throw error;
  }
}
