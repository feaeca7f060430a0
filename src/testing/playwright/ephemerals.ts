/** Lists a room's ephemeral znodes with their owners, for the report of a failed test. */

import { escapeControls } from '../../core/base/userText.ts';
import { parentPath } from '../../core/tree/paths.ts';
import type { SessionId } from '../../core/wire/ids.ts';
import { tryParseSessionId } from '../../faults/sessionNames.ts';
import { findQuorum, roleOf, type RoomState, type ServerRole } from './roomState.ts';
import { within } from './within.ts';

const DUMP_TIMEOUT_MS = 2_000;
const MAX_LISTED_COUNT = 20;
/** The leader comes first, because the others may lag behind it. */
const SERVING_ROLES: readonly ServerRole[] = ['leader', 'follower', 'observer'];

interface Ephemeral {
  readonly path: string;
  readonly owner: SessionId;
}

/** `dump` sends that four-letter word to a server. Unlike a client, it needs no session, quorum or permission. */
export async function describeEphemerals(
  room: RoomState,
  dump: (sid: number) => Promise<string>,
  describeOwner: (id: SessionId) => string,
): Promise<string> {
  const newestFirst = (findQuorum(room) ?? room).tabs.toSorted(
    (one, other) => other.epoch - one.epoch,
  );
  const sids = newestFirst.map(({ sid }) => sid);
  const [server] = SERVING_ROLES.flatMap((role) =>
    sids.filter((sid) => roleOf(room, sid) === role),
  );
  if (server === undefined) return 'Ephemeral znodes: unknown, because no server serves';
  const heading = `Ephemeral znodes on server ${server} when the test failed:`;
  const all = await within(DUMP_TIMEOUT_MS, dump(server).then(parseDump));
  if (all instanceof Error) return `${heading} unknown (${all.message})`;
  if (all.length === 0) return `${heading} none`;
  const lines = all
    .toSorted((one, other) => (sortKey(one) < sortKey(other) ? -1 : 1))
    .slice(0, MAX_LISTED_COUNT)
    .map(({ path, owner }) => escapeControls(`${path} (${describeOwner(owner)})`));
  if (all.length > lines.length) lines.push(`and ${all.length - lines.length} more`);
  return [heading, ...lines].join('\n  ');
}

/** Sequential siblings go by their number, since a lock's names start with a random id. Its holder then comes first. */
const sortKey = ({ path }: Ephemeral): string =>
  [parentPath(path), /\d{10}$/.exec(path)?.[0] ?? '', path].join('\0');

function parseDump(text: string): readonly Ephemeral[] {
  const [, section] =
    /\nSessions with Ephemerals \(\d+\):(.*?)\nConnections dump:/s.exec(text) ?? [];
  // A server that has just stopped serving says so in one line.
  if (section === undefined) throw new Error(text.split('\n', 1)[0]);
  const found: Ephemeral[] = [];
  let owner: SessionId | null = null;
  for (const line of section.split('\n')) {
    if (!line.startsWith('\t')) owner = tryParseSessionId(line.slice(0, -1));
    else if (owner !== null) found.push({ path: line.slice(1), owner });
  }
  return found;
}
