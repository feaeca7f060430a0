/** The type of the console's commands, and the parsing of their paths, versions and ACLs. */

import type { WatchedEvent, ZooKeeper } from '../../../client/zooKeeper.ts';
import { findForbiddenCharIndex } from '../../../core/tree/paths.ts';
import type { ReconfigRequest } from '../../../core/wire/clientRequests.ts';
import type { ACL } from '../../../core/wire/dataRecords.ts';
import type { Refusal } from '../../../room/membership/seats/voterChange.ts';
import { parseAcl } from '../../base/util/acl.ts';
import type { LongWork } from '../../base/scheduling/longWork.ts';
import { type Arguments, CommandError, type OptionSpec } from './commandLine.ts';

/** Reconfigures on the console's behalf. Resolves with null, or with the reason for a refusal. */
export type Reconfigure = (request: ReconfigRequest) => Promise<Refusal | null>;

/** What a command runs with. */
export interface CommandContext {
  readonly client: ZooKeeper;
  print(...lines: readonly string[]): void;
  /** For the lines that zkCli prints on its error stream. Not all of them are errors. */
  printStderr(line: string): void;
  /** For our own remarks, which zkCli does not print. */
  explain(line: string): void;
  readonly watcher: (event: WatchedEvent) => void;
  /** For progress and cancellation. */
  readonly work: LongWork;
  /** If it is missing, `client` sends the request itself. */
  readonly reconfigure?: Reconfigure | undefined;
}

export interface Command {
  /** The arguments, as in zkCli's help. */
  readonly usage: string;
  /** The lines that explain the options, printed below the usage. */
  readonly optionHelp: readonly string[];
  readonly options: OptionSpec;
  /** Minimum number of words after the name. With fewer, the usage is printed. */
  readonly wordCount: number;
  /** Further words are ignored, as in zkCli, except that `set` and `create` refuse them. */
  readonly maxWordCount: number;
  /**
   * A deprecated form of the command that takes one more argument. For commands with `-w`, that
   * argument means the same as `-w`.
   */
  readonly deprecated: DeprecatedForm | null;
  run(context: CommandContext, args: Arguments): Promise<void>;
}

interface DeprecatedForm {
  readonly form: string;
  readonly replacement: string;
}

interface CommandSpec extends OptionSpec {
  readonly wordCount: number;
  readonly maxWordCount?: number;
  readonly deprecated?: DeprecatedForm;
  readonly optionHelp?: readonly string[];
}

export function command(
  usage: string,
  { wordCount, maxWordCount = wordCount, deprecated, optionHelp = [], ...options }: CommandSpec,
  run: Command['run'],
): Command {
  return {
    usage,
    optionHelp,
    options,
    wordCount,
    maxWordCount,
    deprecated: deprecated ?? null,
    run,
  };
}

/** The first word as a path. @throws CommandError if it is not a valid one */
export const pathOf = ({ rest: [path = ''] }: Arguments): string => validatePath(path);

/** @throws CommandError with zkCli's message */
export function validatePath(path: string): string {
  if (path === '') throw new CommandError('Path length must be > 0');
  if (!path.startsWith('/')) throw new CommandError('Path must start with / character');
  if (path !== '/' && path.endsWith('/')) {
    throw new CommandError('Path must not end with / character');
  }
  const cause = causeOf(path);
  if (cause !== null) throw new CommandError(`Invalid path string "${path}" caused by ${cause}`);
  return path;
}

/** The first error in a path, as ZooKeeper's `PathUtils.validatePath` reports it. */
function causeOf(path: string): string | null {
  const badName = /\/(?:\.{1,2}(?=\/|$)|(?=\/))/.exec(path);
  const badCharacterAt = findForbiddenCharIndex(path);
  if (badCharacterAt !== null && (badName === null || badCharacterAt <= badName.index)) {
    return `${path[badCharacterAt] === '\0' ? 'null character not allowed' : 'invalid character'} @${badCharacterAt}`;
  }
  if (badName === null) return null;
  const [found] = badName;
  return found === '/'
    ? `empty node name specified @${badName.index + 1}`
    : `relative paths not allowed @${badName.index + found.length - 1}`;
}

/** The value of `-v`; -1 without it. */
export function versionOf({ options }: Arguments): number {
  const text = options.get('v');
  if (text === undefined) return -1;
  const version = javaNumber(text, 32);
  if (version === null) throw new CommandError(`For input string: "${text}"`);
  return Number(version);
}

/** Parses a number like Java's `Integer.parseInt` or `Long.parseLong`. Null for text that they refuse. */
export function javaNumber(text: string, bits: 32 | 64): bigint | null {
  if (!/^[+-]?\d+$/.test(text)) return null;
  const value = BigInt(text.replace('+', ''));
  return value === BigInt.asIntN(bits, value) ? value : null;
}

/** Parses `world:anyone:r,digest:…`. Invalid entries are reported and left out. */
export function aclOf(list: string, printStderr: (line: string) => void): readonly ACL[] {
  // Drop empty pieces at the end, as Java's `split` does in zkCli.
  const pieces = list.split(',');
  while (list !== '' && pieces.at(-1) === '') pieces.pop();
  return pieces.flatMap((text) => {
    const entry = parseAcl(text, (letter) => printStderr(`Unknown perm type: ${letter}`));
    if (entry === null) printStderr(`${text} does not have the form scheme:id:perm`);
    return entry === null ? [] : [entry];
  });
}
