/** Describes the commands issued by a user or a test. Pure. */

import type { DirectedLink, DiskCondition, EnsembleCommand } from '../core/ports/command.ts';
import type { PresenceVerb, RoomEvent } from '../core/ports/probe.ts';
import type { Sid } from '../core/wire/ids.ts';
import { makeSentence, type Sentence, serverList } from './sentence.ts';

const PROCESS_TEXTS: Readonly<Record<PresenceVerb, (sid: Sid) => string>> = {
  start: (sid) => `You started server ${sid}.`,
  stop: (sid) => `You shut down server ${sid}.`,
  crash: (sid) => `You crashed server ${sid}. Its connections closed at once.`,
  powerOff: (sid) => `You cut the power to server ${sid}. Anything not flushed to disk was lost.`,
  freeze: (sid) => `You froze server ${sid}. Its connections stayed open.`,
  thaw: (sid) => `You unfroze server ${sid}.`,
};

const DISK_TEXTS: Readonly<Record<DiskCondition, (sid: number) => string>> = {
  slow: (sid) => `You slowed down the disk of server ${sid}.`,
  full: (sid) => `You filled up the disk of server ${sid}.`,
  normal: (sid) => `You set the disk of server ${sid} back to normal.`,
};

export const processSentence = (verb: PresenceVerb, sid: Sid): Sentence =>
  makeSentence('turn', PROCESS_TEXTS[verb](sid), 'none');

/** Returns null for process commands, which are described by each server's `presence` event. */
export function commandSentence(event: Extract<RoomEvent, { type: 'deed' }>): Sentence | null {
  const { parsed, command } = event;
  const text = parsed === undefined ? `You ran “${command}”.` : commandText(parsed);
  return text === null ? null : makeSentence('step', text, 'none');
}

function commandText(command: EnsembleCommand): string | null {
  switch (command.verb) {
    case 'start':
    case 'stop':
    case 'crash':
    case 'powerOff':
    case 'freeze':
    case 'thaw':
      return null;
    case 'wipe':
      return `You wiped the disk of ${serverList(command.servers)}.`;
    case 'disk':
      return DISK_TEXTS[command.state](command.server);
    case 'clock':
      return command.jumpMs < 0
        ? `You set the clock of server ${command.server} back by ${-command.jumpMs} ms. Timeouts do not use that clock.`
        : `You set the clock of server ${command.server} ahead by ${command.jumpMs} ms. Timeouts do not use that clock.`;
    case 'hold':
      return `You held back all messages ${direction(command.way)}.`;
    case 'release':
      return `You released the messages ${direction(command.way)}.`;
    case 'slow':
      return `You delayed each message ${direction(command.way)} by ${command.latencyMs} ms.`;
    case 'break':
      return `You broke the connections between ${serverList(command.between)}. They are free to reconnect.`;
    case 'partition':
      return partitionText(command.groups);
    case 'heal':
      return 'You healed the network.';
    case 'expire':
      return `You expired the session of ${command.client}.`;
    case 'cut':
      return `You cut ${command.client} off from all servers.`;
    case 'add':
      return `You asked to add ${serverList(command.members)} to the voters.`;
    case 'remove':
      return `You asked to remove ${serverList(command.members)} from the ensemble.`;
    case 'promote':
      return `You asked to promote ${serverList(command.members)} from observer to voter.`;
    case 'demote':
      return `You asked to demote ${serverList(command.members)} from voter to observer.`;
    case 'replace':
      return `You asked to replace server ${command.members[0]} with server ${command.members[1]}.`;
    case 'join':
      return `You set up ${serverList(command.members)} to follow the leader without a vote.`;
    case 'recover':
      return `You edited the configuration of ${serverList(command.members)} by hand, and removed all other servers from it.`;
    case 'reroll':
      return 'You reseeded the random generator.';
    case 'client':
      return `You connected ${command.client} to server ${command.server}.`;
    case 'leave':
      return `You removed ${command.client} without closing the session.`;
    case 'freezeClient':
      return `You froze ${command.client}.`;
    case 'thawClient':
      return `You unfroze ${command.client}.`;
    case 'load':
      return `You told ${command.client} to write to ${command.path} every ${command.everyMs} ms.`;
    case 'rest':
      return `You told ${command.client} to stop writing.`;
    case 'create':
    case 'set':
    case 'delete':
    case 'read':
    case 'watch':
    case 'sync':
      return `You told ${command.client} to ${command.verb} ${command.path}.`;
  }
}

/** Servers that no group lists form one more group. */
function partitionText(groups: readonly (readonly number[])[]): string {
  const [first = [], second] = groups;
  if (second === undefined) return `You cut ${serverList(first)} off from the other servers.`;
  return groups.length === 2
    ? `You cut ${serverList(first)} off from ${serverList(second)}.`
    : `You partitioned the network: ${groups.map(serverList).join(' | ')}.`;
}

const direction = ({ from, to, both }: DirectedLink): string =>
  both ? `between servers ${from} and ${to}` : `from server ${from} to server ${to}`;
