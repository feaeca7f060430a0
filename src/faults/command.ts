/**
 * Parses any line of a lab run: a fault (`crash 3`), a membership change (`add 4`) or one of the lab's own commands
 * (`create Alice /hello 42`). The parser lives outside the lab because the event decoder also uses it.
 */

import type { EnsembleCommand, Fault, LabCommand, NodeKind } from '../core/ports/command.ts';
import { describeInvalidPath } from '../core/tree/paths.ts';
import {
  failWithUsage,
  FAULT_VERBS,
  FaultError,
  isClientDelay,
  isFaultVerb,
  type KnownServers,
  parseServer,
  readFault,
  type Syntax,
} from './fault.ts';
import { MEMBERSHIP_VERBS, parseMembers, readMembershipCommand } from './membershipCommand.ts';
import { splitWords } from './words.ts';

type LabVerb = Exclude<LabCommand['verb'], 'freezeClient' | 'thawClient'> | 'join' | 'recover';

const NODE_KINDS: readonly NodeKind[] = ['persistent', 'ephemeral', 'sequential'];
const MAX_NAME_LENGTH = 40;
const MAX_PAUSE_MS = 60_000;

const SYNTAX: Readonly<Record<LabVerb, Syntax<EnsembleCommand>>> = {
  reroll: {
    usage: 'reroll WORD (any word; it reseeds the random generator)',
    parse: ([salt = '', ...more]) =>
      salt === '' || more.length > 0 ? null : { verb: 'reroll', salt },
  },
  client: {
    usage: 'client alice 1',
    parse: ([client = '', word = '', ...more], servers) => {
      if (client === '' || client.length > MAX_NAME_LENGTH || more.length > 0) return null;
      const server = parseServer(word, servers);
      return server === null ? null : { verb: 'client', client, server };
    },
  },
  leave: forClient('leave'),
  load: {
    usage: 'load alice /load 10 (milliseconds between two writes)',
    parse: ([client = '', path = '', every = '', ...more]) => {
      const everyMs = Number(every);
      if (!(everyMs >= 1 && everyMs <= MAX_PAUSE_MS) || more.length > 0) return null;
      return { verb: 'load', client, path: checkPath(path), everyMs };
    },
  },
  rest: forClient('rest'),
  create: {
    usage: 'create alice /hello 42 (optionally followed by ephemeral or sequential)',
    parse: ([client = '', path = '', data = '', word = 'persistent', ...more]) => {
      const kind = NODE_KINDS.find((each) => each === word);
      if (kind === undefined || more.length > 0) return null;
      return { verb: 'create', client, path: checkPath(path), data, kind };
    },
  },
  set: {
    usage: 'set alice /hello 43',
    parse: ([client = '', path = '', data = '', ...more]) =>
      more.length > 0 ? null : { verb: 'set', client, path: checkPath(path), data },
  },
  delete: forPath('delete'),
  read: forPath('read'),
  watch: forPath('watch'),
  sync: forPath('sync'),
  join: forMembers('join', 'join 4 5 (new servers that follow without a vote)'),
  recover: forMembers('recover', 'recover 1 (the surviving servers)'),
};

/** Every word that a command can start with. */
export const COMMAND_VERBS: readonly string[] = [
  ...FAULT_VERBS,
  ...MEMBERSHIP_VERBS,
  ...Object.keys(SYNTAX),
];

const isLabVerb = (word: string): word is LabVerb => Object.hasOwn(SYNTAX, word);

export const isFault = (command: EnsembleCommand): command is Fault =>
  isFaultVerb(command.verb) || isClientDelay(command);

/** @throws FaultError if the line is invalid. The message shows the valid syntax. */
export function parseCommand(line: string, servers: KnownServers): EnsembleCommand {
  const [verb = '', ...words] = splitWords(line) ?? [];
  const [client = ''] = words;
  // A server is a number, so any other word names a client.
  if ((verb === 'freeze' || verb === 'thaw') && words.length === 1 && /^\D/.test(client)) {
    return { verb: `${verb}Client`, client };
  }
  if (isFaultVerb(verb)) return readFault(line, servers);
  const change = readMembershipCommand(line);
  if (change !== null) return change;
  if (isLabVerb(verb))
    return SYNTAX[verb].parse(words, servers) ?? failWithUsage(line, SYNTAX[verb]);
  throw new FaultError(`unknown command "${verb}". The commands are: ${COMMAND_VERBS.join(', ')}.`);
}

/** Parses a recorded line, which may come from another version. Returns null if this version cannot parse it. */
export function parseRecordedCommand(line: string): EnsembleCommand | null {
  try {
    return parseCommand(line, null);
  } catch (error) {
    if (error instanceof FaultError) return null;
    throw error;
  }
}

function forClient(verb: 'leave' | 'rest'): Syntax<LabCommand> {
  return {
    usage: `${verb} alice`,
    parse: ([client = '', ...more]) => (more.length > 0 ? null : { verb, client }),
  };
}

function forMembers(verb: 'join' | 'recover', usage: string): Syntax<EnsembleCommand> {
  return {
    usage,
    parse: (words) => {
      const members = parseMembers(words);
      return members === null ? null : { verb, members };
    },
  };
}

function forPath(verb: 'delete' | 'read' | 'watch' | 'sync'): Syntax<LabCommand> {
  return {
    usage: `${verb} alice /hello`,
    parse: ([client = '', path = '', ...more]) =>
      more.length > 0 ? null : { verb, client, path: checkPath(path) },
  };
}

function checkPath(path: string): string {
  const problem = describeInvalidPath(path);
  if (problem === null) return path;
  throw new FaultError(`"${path}" is not a valid znode path: ${problem}.`);
}
