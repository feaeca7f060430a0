/** Reads the invite link of `join` and `bridge`. Other users of the computer can see a process's arguments. */

import { createInterface } from 'node:readline';
import { type Invitation, readInvitation } from '../platform/node/room/invitation.ts';

/** `argument` is the link, or `-` for the first line of standard input. @throws Error with a message for the user */
export async function takeInvitation(
  command: 'join' | 'bridge',
  argument: string,
  sid: string | null,
): Promise<Invitation> {
  process.title = `tabkeeper ${command}`;
  return readInvitation(argument === '-' ? await readLine() : argument, sid);
}

async function readLine(): Promise<string> {
  if (process.stdin.isTTY) process.stderr.write('Paste the link from Invite: ');
  const lines = createInterface({ input: process.stdin });
  for await (const line of lines) {
    lines.close();
    return line;
  }
  throw new Error('Standard input has no link.');
}
