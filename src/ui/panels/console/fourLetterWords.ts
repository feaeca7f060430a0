/** Sends four-letter words from the console to any server of the room, as ZooKeeper's admins do with `nc`. */

import { READ_ONLY_COMMANDS } from '../../../room/membership/readOnlyCommands.ts';
import { CommandError } from './commandLine.ts';

export const FOUR_LETTER_USAGE = 'word [server[,...]|all]';

export interface FourLetterWorld {
  /** The client addresses of the servers that are present. */
  servers(): readonly string[];
  /** Rejects with a message for the user. */
  ask(address: string, word: string): Promise<string>;
}

/** Matches `echo -n "stat" | nc -q1 host port`, with or without quotes and options. */
const PIPE =
  /^\s*echo\s+(?:-\w+\s+)*(["']?)(\w{4})\1\s*\|\s*nc\s+(?:-\w+\s+)*([\w.-]+)(?:\s+(\d+))?\s*$/;

/** Translates such a line into the arguments of `4lw`; null for any other line. */
export function fourLetterPipe(line: string): readonly string[] | null {
  const [, , word, host, port = '2181'] = PIPE.exec(line) ?? [];
  return word === undefined ? null : [word, `${host}:${port}`];
}

/** Sends a word to the named servers, or to `home` if none is named, and prints the replies. */
export async function askServers(
  world: FourLetterWorld,
  home: string,
  [word, servers]: readonly string[],
  output: { print(line: string): void; fail(line: string): void },
): Promise<void> {
  if (word === undefined || !/^[a-z]{4}$/.test(word)) {
    throw new CommandError(
      `4lw ${FOUR_LETTER_USAGE} # word is one of ${READ_ONLY_COMMANDS.join(', ')}`,
    );
  }
  const addresses = addressesOf(world, servers ?? home);
  const replies = addresses.map((address) => world.ask(address, word).then(succeeded, failed));
  for (const [index, address] of addresses.entries()) {
    const reply = await replies[index];
    if (addresses.length > 1) output.print(`${address}:`);
    if (reply === undefined) continue;
    if (!reply.ok)
      output.fail(
        READ_ONLY_COMMANDS.includes(word) ? reply.text : `${address} did not reply to ${word}`,
      );
    else for (const line of reply.text.replace(/\n$/, '').split('\n')) output.print(line);
  }
}

const succeeded = (text: string) => ({ ok: true, text });

function failed(error: unknown) {
  if (error instanceof Error) return { ok: false, text: error.message };
  throw error;
}

/** The addresses of the named servers. A number alone is a sid. */
function addressesOf(world: FourLetterWorld, text: string): readonly string[] {
  if (text === 'all') return world.servers();
  return text
    .split(',')
    .map((each) => (/^\d+$/.test(each) ? `tab-${each}` : each))
    .map((each) => (each.includes(':') ? each : `${each}:2181`));
}
