/** Describes the commands issued by a user or a test. Pure. */

import type { DirectedLink, DiskCondition, EnsembleCommand } from '../../../core/ports/command.ts';
import type { PresenceVerb, RoomEvent } from '../../../core/ports/probe.ts';
import type { Sid } from '../../../core/wire/ids.ts';
import {
  clockOffsetText,
  makeSentence,
  type Sentence,
  serverList,
  serverListTitle,
  withClientName,
  withDetail,
  withReason,
  type Wording,
} from '../words/sentence.ts';

/** The `by` of a fault that a test has ordered. No server has this id. */
export const BY_TEST = 0;

const PROCESS_TEXTS: Readonly<Record<PresenceVerb, (who: string, sid: Sid | number) => Wording>> = {
  start: (who, sid) => `${who} started server ${sid}.`,
  stop: (who, sid) => `${who} shut down server ${sid}.`,
  crash: (who, sid) =>
    withDetail(`${who} crashed server ${sid}`, 'Its connections closed at once.'),
  powerOff: (who, sid) =>
    withDetail(`${who} cut the power to server ${sid}`, 'Anything not flushed to disk was lost.'),
  freeze: (who, sid) => withDetail(`${who} froze server ${sid}`, 'Its connections stayed open.'),
  thaw: (who, sid) => `${who} unfroze server ${sid}.`,
};

const DISK_TEXTS: Readonly<Record<DiskCondition, (who: string, sid: number) => string>> = {
  slow: (who, sid) => `${who} slowed down the disk of server ${sid}.`,
  full: (who, sid) => `${who} filled up the disk of server ${sid}.`,
  normal: (who, sid) => `${who} set the disk of server ${sid} back to normal.`,
};

export const processSentence = (verb: PresenceVerb, sid: Sid): Sentence =>
  makeSentence(PROCESS_TEXTS[verb]('You', sid), 'none');

/** Outside a room, returns null for process commands, which are described by each server's `presence` event. */
export function commandSentence(
  event: Extract<RoomEvent, { type: 'deed' }>,
  self: Sid,
  clientName?: string,
): Sentence | null {
  const { command, faults, by } = event;
  if (event.parsed === undefined)
    return command === '' ? null : makeSentence(`You ran “${command}”.`, 'none');
  const parsed =
    'client' in event.parsed
      ? { ...event.parsed, client: withClientName(event.parsed.client, clientName) }
      : event.parsed;
  const who =
    by === BY_TEST ? 'The test' : by === Number(self) ? 'You' : `The user of server ${by}`;
  const text =
    faults === undefined
      ? commandText('You', parsed)
      : by === undefined
        ? faultEndText(parsed)
        : faultText(who, parsed);
  return text === null ? null : makeSentence(text, 'none');
}

function faultText(who: string, command: EnsembleCommand): Wording | null {
  if (!('servers' in command) || command.verb === 'wipe') return commandText(who, command);
  // A room records a process fault once for each server, so the command names only one.
  const [sid] = command.servers;
  return sid === undefined ? null : PROCESS_TEXTS[command.verb](who, sid);
}

/**
 * Describes the end of a fault without naming a user. A room does not record who ended a fault, and the fault may also
 * have expired.
 */
function faultEndText(command: EnsembleCommand): string | null {
  switch (command.verb) {
    case 'start':
      return `${serverListTitle(command.servers)} was started again.`;
    case 'thaw':
      return `${serverListTitle(command.servers)} resumed.`;
    case 'disk':
      return `The disk of server ${command.server} went back to normal.`;
    case 'clock':
      return `The clock of server ${command.server} went back to normal.`;
    case 'release':
      return `The link ${direction(command.way)} was healed.`;
    case 'releaseClient':
      return `The connection of ${command.client} was healed.`;
    case 'heal':
      return 'The network was healed.';
    default:
      return null;
  }
}

function commandText(who: string, command: EnsembleCommand): Wording | null {
  switch (command.verb) {
    case 'start':
    case 'stop':
    case 'crash':
    case 'powerOff':
    case 'freeze':
    case 'thaw':
      return null;
    case 'wipe':
      return `${who} wiped the disk of ${serverList(command.servers)}.`;
    case 'disk':
      return DISK_TEXTS[command.state](who, command.server);
    case 'clock':
      return command.jumpMs < 0
        ? withDetail(
            `${who} set the clock of server ${command.server} back by ${clockOffsetText(command.jumpMs)}`,
            'Timeouts do not use that clock.',
          )
        : withDetail(
            `${who} set the clock of server ${command.server} ahead by ${clockOffsetText(command.jumpMs)}`,
            'Timeouts do not use that clock.',
          );
    case 'hold':
      return `${who} held back all messages ${direction(command.way)}.`;
    case 'release':
      return `${who} released the messages ${direction(command.way)}.`;
    case 'slow':
      return `${who} delayed each message ${direction(command.way)} by ${command.latencyMs} ms.`;
    case 'break':
      return withDetail(
        `${who} broke the connections between ${serverList(command.between)}`,
        'They are free to reconnect.',
      );
    case 'partition':
      return partitionText(who, command.groups);
    case 'heal':
      return `${who} healed the network.`;
    case 'expire':
      return `${who} expired the session of ${command.client}.`;
    case 'cut':
      return `${who} cut ${command.client} off from all servers.`;
    case 'holdClient':
      return `${who} held back all messages between ${command.client} and the servers.`;
    case 'slowClient':
      return `${who} delayed each message between ${command.client} and the servers by ${command.latencyMs} ms.`;
    case 'releaseClient':
      return `${who} released the messages between ${command.client} and the servers.`;
    case 'add':
      return `${who} asked to add ${serverList(command.members)} to the voters.`;
    case 'remove':
      return `${who} asked to remove ${serverList(command.members)} from the ensemble.`;
    case 'promote':
      return `${who} asked to promote ${serverList(command.members)} from observer to voter.`;
    case 'demote':
      return `${who} asked to demote ${serverList(command.members)} from voter to observer.`;
    case 'replace':
      return `${who} asked to replace server ${command.members[0]} with server ${command.members[1]}.`;
    case 'join':
      return `${who} set up ${serverList(command.members)} to follow the leader without a vote.`;
    case 'recover':
      return `${who} edited the configuration of ${serverList(command.members)} by hand, and removed all other servers from it.`;
    case 'reroll':
      return 'You reseeded the random generator.';
    case 'client':
      return `${who} connected ${command.client} to server ${command.server}.`;
    case 'leave':
      return `${who} removed ${command.client} without closing the session.`;
    case 'freezeClient':
      return `${who} froze ${command.client}.`;
    case 'thawClient':
      return `${who} unfroze ${command.client}.`;
    case 'load':
      return `${who} told ${command.client} to write to ${command.path} every ${command.everyMs} ms.`;
    case 'rest':
      return `${who} told ${command.client} to stop writing.`;
    case 'create':
    case 'set':
    case 'delete':
    case 'read':
    case 'watch':
    case 'sync':
      return `${who} told ${command.client} to ${command.verb} ${command.path}.`;
  }
}

/** Describes a partition. Servers that are in none of the `groups` form one more side. */
function partitionText(who: string, groups: readonly (readonly number[])[]): Wording {
  const [first = [], second] = groups;
  if (second === undefined) return `${who} cut ${serverList(first)} off from the other servers.`;
  return groups.length === 2
    ? `${who} cut ${serverList(first)} off from ${serverList(second)}.`
    : withReason(`${who} partitioned the network`, `${groups.map(serverList).join(' | ')}.`);
}

const direction = ({ from, to, both }: DirectedLink): string =>
  both ? `between servers ${from} and ${to}` : `from server ${from} to server ${to}`;
