/** `tabkeeper bridge`: exposes a room's servers to ZooKeeper clients on this machine, until it is stopped. */

import { parseArgs } from 'node:util';
import { errorMessage } from '../core/base/errors.ts';
import { ClientPorts } from '../platform/node/room/clientPorts.ts';
import { RoomBridge } from '../platform/node/room/roomBridge.ts';
import { getRoomRight } from '../room/membership/invites/roomLink.ts';
import { takeInvitation } from './linkArgument.ts';
import { log } from './serverLog.ts';
import { observerSids, voterSids } from '../room/membership/seats/seats.ts';
import { exitAfterFlush } from './exitAfterFlush.ts';

const DEFAULT_PORT = '2181';
/** How long to wait for the room's servers to respond. */
const RESPONSE_TIMEOUT_MS = 5_000;

/** @throws Error with a message for the user */
export async function runBridge(args: readonly string[]): Promise<void> {
  const { values, positionals } = parseArgs({
    args: [...args],
    allowPositionals: true,
    options: { port: { type: 'string', default: DEFAULT_PORT } },
  });
  const [text, ...more] = positionals;
  if (text === undefined || more.length > 0) {
    throw new Error(
      '"bridge" takes a room’s link in quotes, or - to read it from standard input: tabkeeper bridge "http://..."',
    );
  }
  const port = Number(values.port);
  if (!/^\d{1,5}$/.test(values.port) || port === 0) {
    throw new Error(
      `"${values.port}" is not a valid port. Server 1 listens on it, and the others count up from it.`,
    );
  }
  const invitation = await takeInvitation('bridge', text, null);
  const { servers } = invitation.link;
  const bridge = new RoomBridge(invitation, {
    log: (level, line) => log(level, line, 'room'),
    changed: () => logPresence(),
    sentAway: () => {
      log('WARN', 'A member who controls the room has removed this bridge.', 'room');
      stop(1);
    },
  });
  const ports = new ClientPorts(port, bridge);
  const logPresence = createPresenceLogger(servers, bridge, ports);
  const stop = (exitCode: number): void => {
    ports.close();
    bridge.leave();
    exitAfterFlush(exitCode);
  };
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => stop(0));
  let addresses: readonly string[];
  try {
    addresses = await Promise.all(voterSids(servers).map((sid) => ports.open(sid)));
  } catch (error) {
    stop(1);
    throw error;
  }
  const table = addresses.map((address, index) => `  server ${index + 1}  ${address}`);
  console.log([`Connect to ${addresses.join(',')}`, '', ...table, ''].join('\n'));
  if (getRoomRight(invitation.link) === 'watch') {
    log(
      'WARN',
      'This link only watches, so clients cannot write unless the host lets viewers edit. To write, take the link for “Can join as a server” from Invite.',
      'room',
    );
  }
  setTimeout(() => {
    if (!bridge.reachesRoomServer || bridge.voters.some((sid) => bridge.isHere(sid))) return;
    log(
      'WARN',
      'None of the room’s servers is here. Open the room in a tab, or copy its link from Invite again.',
      'room',
    );
  }, RESPONSE_TIMEOUT_MS).unref();
}

/**
 * Returns a function that logs the servers that joined or left since its last call, and opens ports for those that were not initial voters.
 */
function createPresenceLogger(
  voterCount: number,
  bridge: RoomBridge,
  ports: ClientPorts,
): () => void {
  const sids = [...voterSids(voterCount), ...observerSids(voterCount)];
  const here = new Set<number>();
  return () => {
    for (const sid of sids) {
      if (bridge.isHere(sid) === here.has(sid)) continue;
      if (here.delete(sid)) log('INFO', `Server ${sid} is away.`, 'room');
      else {
        here.add(sid);
        if (sid <= voterCount) log('INFO', `Server ${sid} is here.`, 'room');
        else void openLaterPort(sid, bridge.voters.includes(sid), ports);
      }
    }
  };
}

/** The port stays open after the server leaves, like that of an initial voter. */
async function openLaterPort(sid: number, isVoter: boolean, ports: ClientPorts): Promise<void> {
  const name = isVoter ? `Server ${sid}` : `Server ${sid}, an observer,`;
  try {
    log('INFO', `${name} is here. Connect to ${await ports.open(sid)}`, 'room');
  } catch (error) {
    const reason = errorMessage(error);
    log('WARN', `${name} has joined, but clients cannot reach it. ${reason}`, 'room');
  }
}
