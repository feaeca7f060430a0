/** The console's commands about the ensemble's configuration: `config` and `reconfig`. */

import type { ReconfigRequest } from '../../../core/wire/clientRequests.ts';
import { ErrorCode, KeeperError, nullOn } from '../../../core/wire/errorCodes.ts';
import { decodeUtf8 } from '../../../core/wire/utf8.ts';
import { type CommandContext, command } from './command.ts';
import { type Arguments, CommandError } from './commandLine.ts';
import { reconfigErrorText, statLines } from './printing.ts';

const RECONFIG_USAGE =
  '[-s] [-v version] [[-file path] | [-members serverID=host:port1:port2;port3[,...]*]] | [-add serverId=host:port1:port2;port3[,...]]* [-remove serverId[,...]*]';

const MAX_READ_RETRY_COUNT = 10;

export const configCommand = command('[-c] [-w] [-s]', { flags: 'cws', wordCount: 0 }, config);

export const reconfigCommand = command(
  RECONFIG_USAGE,
  {
    flags: 's',
    valued: 'v',
    valuedNames: ['file', 'members', 'add', 'remove'],
    wordCount: 0,
  },
  reconfig,
);

async function config(
  { client, print, watcher }: CommandContext,
  { options }: Arguments,
): Promise<void> {
  const { data, stat } = await client.getConfig(options.has('w') ? watcher : false);
  const text = data === null ? '' : decodeUtf8(data);
  print(options.has('c') ? clientConfig(text) : text);
  if (options.has('s')) print(...statLines(stat));
}

/** The output of `config -c`: the version and the plain client addresses. A port alone means every address of its host. */
export function clientConfig(text: string): string {
  const addresses = [...text.matchAll(/^server\.\d+=[^;\n]*;([^;\n]+)/gm)].map(([, address = '']) =>
    address.includes(':') ? address : `0.0.0.0:${address}`,
  );
  return `${/^version=(.+)$/m.exec(text)?.[1] ?? ''} ${addresses.join(',')}`;
}

async function reconfig(context: CommandContext, { options }: Arguments): Promise<void> {
  const { print } = context;
  const valueOf = (name: string): string | null => options.get(name)?.toLowerCase() ?? null;
  const [file, members, joining, leaving] = ['file', 'members', 'add', 'remove'].map(valueOf);
  const complete = file ?? members ?? null;
  const incremental = joining ?? leaving ?? null;
  if (complete === null && incremental === null) {
    throw new CommandError(`reconfig ${RECONFIG_USAGE}`);
  }
  const version = versionOf(options.get('v'));
  if (complete !== null && incremental !== null) {
    throw new CommandError(
      "Can't use -file or -members together with -add or -remove (mixing incremental and non-incremental modes is not allowed)",
    );
  }
  if (file !== null && members !== null) {
    throw new CommandError(
      "Can't use -file and -members together (conflicting non-incremental modes)",
    );
  }
  if (file !== null) {
    throw new CommandError('The console cannot read files. List the servers with -members.');
  }
  const { data, stat } = await sendReconfig(context, {
    joiningServers: joining ?? null,
    leavingServers: leaving ?? null,
    newMembers: members ?? null,
    curConfigId: version,
  });
  print(`Committed new configuration:\n${data === null ? '' : decodeUtf8(data)}`);
  if (options.has('s')) print(...statLines(stat));
}

/** Returns the new configuration. */
async function sendReconfig(
  { client, reconfigure }: CommandContext,
  request: ReconfigRequest,
): ReturnType<CommandContext['client']['getConfig']> {
  if (reconfigure === undefined) {
    return client.reconfigure(request).catch((error: unknown) => {
      throw error instanceof KeeperError && error.code !== ErrorCode.ConnectionLoss
        ? new CommandError(reconfigErrorText(error.code))
        : error;
    });
  }
  const refusal = await reconfigure(request);
  if (refusal !== null) {
    const { code, text } = refusal;
    throw new CommandError(code === undefined ? text : `${reconfigErrorText(code)}\n${text}`);
  }
  const read = (): ReturnType<typeof client.getConfig> =>
    client.sync('/').then(() => client.getConfig());
  // Retry the read, because a server that gets a new role or leader disconnects its clients for a
  // moment.
  for (let count = 0; count < MAX_READ_RETRY_COUNT; count++) {
    const reply = await read().catch(nullOn(ErrorCode.ConnectionLoss));
    if (reply !== null) return reply;
  }
  throw new CommandError(
    'Committed, but the server is still reconnecting. Read the result with config.',
  );
}

/** A configuration's version, written in hexadecimal; -1 if none is given. */
function versionOf(text: string | undefined): bigint {
  if (text === undefined) return -1n;
  const [, sign = '', digits] = /^([+-]?)([0-9a-f]{1,16})$/i.exec(text) ?? [];
  if (digits === undefined) {
    throw new CommandError('-v must be followed by a long (configuration version)');
  }
  const value = BigInt(`0x${digits}`);
  return sign === '-' ? -value : value;
}
