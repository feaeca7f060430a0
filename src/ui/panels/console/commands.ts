/** zkCli's commands, with its syntax and output. */

import { assert } from '../../../core/base/assert.ts';
import { CreateMode } from '../../../core/wire/createModes.ts';
import { OPEN_ACL_UNSAFE } from '../../../core/wire/dataRecords.ts';
import { ErrorCode, hasCode, nullOn } from '../../../core/wire/errorCodes.ts';
import { keeperError } from '../../../core/wire/errorMeanings.ts';
import { AddWatchMode, WatcherType } from '../../../core/wire/watchTypes.ts';
import { inSlices } from '../../base/scheduling/inSlices.ts';
import { batchesOf, type LongWork, withoutProgress } from '../../base/scheduling/longWork.ts';
import { sortedInSlices } from '../../views/znodes/znodeNames.ts';
import {
  aclOf,
  validatePath,
  type Command,
  command,
  type CommandContext,
  javaNumber,
  pathOf,
  versionOf,
} from './command.ts';
import { type Arguments, CommandError, parseArguments } from './commandLine.ts';
import { configCommand, reconfigCommand } from './configCommands.ts';
import { dataLines, parseBase64 } from './dataFormats.ts';
import { aclLines, codeText, explainIgnored, explainQuoting, statLines } from './printing.ts';
import { delQuotaCommand, listQuotaCommand, setQuotaCommand } from './quotaCommands.ts';
import { deleteAllCommand, printSubtree, setAclCommand } from './subtreeCommands.ts';

/** ZooKeeper's limit (`EphemeralType.TTL.maxValue`). */
const MAX_TTL_MS = 0xff_ffff_ffff;

/** `ls` is the only command with `-?`. It prints this and still lists the children. */
const LS_HELP = [
  'usage: ls [options] path',
  ' -?   help',
  ' -R   recurse',
  ' -s   stat',
  ' -w   watch',
];

export const COMMANDS: ReadonlyMap<string, Command> = new Map([
  [
    'addWatch',
    command(
      '[-m mode] path # optional mode is one of [PERSISTENT, PERSISTENT_RECURSIVE] - default is PERSISTENT_RECURSIVE',
      { valued: 'm', wordCount: 1 },
      addWatch,
    ),
  ],
  [
    'addauth',
    command(
      'scheme auth',
      { wordCount: 1, maxWordCount: 2 },
      async ({ client }, { rest: [scheme = '', auth = null] }) => {
        // Ignore a failed authentication here. The server then closes the connection, and the
        // console reports that.
        await client.addAuth(scheme, auth).catch(nullOn(ErrorCode.AuthFailed));
      },
    ),
  ],
  ['config', configCommand],
  [
    'create',
    command(
      '[-s] [-e] [-c] [-t ttl] path [data] [acl]',
      { flags: 'sec', valued: 't', wordCount: 1, maxWordCount: 3 },
      create,
    ),
  ],
  [
    'delete',
    command(
      '[-v version] path',
      {
        valued: 'v',
        wordCount: 1,
        deprecated: { form: 'delete path [version]', replacement: 'delete [-v version] path' },
      },
      async ({ client }, args) => client.delete(pathOf(args), versionOf(args)),
    ),
  ],
  ['deleteall', deleteAllCommand],
  ['delquota', delQuotaCommand],
  [
    'get',
    command(
      '[-s] [-w] [-b] [-x] path',
      {
        flags: 'swbx',
        optionHelp: [
          ' -b   Output data in base64 format',
          ' -s   Print znode stats additionally',
          ' -w   Watch for changes on the znode',
          ' -x   Output data in hexdump format',
        ],
        wordCount: 1,
        maxWordCount: 2,
        deprecated: { form: 'get path [watch]', replacement: 'get [-s] [-w] path' },
      },
      get,
    ),
  ],
  ['getAcl', command('[-s] path', { flags: 's', wordCount: 1 }, getAcl)],
  [
    'getAllChildrenNumber',
    command('path', { wordCount: 1 }, async ({ client, print }, args) =>
      print(String(await client.getAllChildrenNumber(pathOf(args)))),
    ),
  ],
  [
    'getEphemerals',
    command(
      'path',
      { wordCount: 0, maxWordCount: 1 },
      async ({ client, print, work }, { rest: [path = '/'] }) => {
        const paths = await client.getEphemerals(validatePath(path));
        print(await listText(paths, work));
      },
    ),
  ],
  ['listquota', listQuotaCommand],
  [
    'ls',
    command(
      '[-s] [-w] [-R] path',
      {
        flags: 'swR?',
        wordCount: 1,
        maxWordCount: 2,
        deprecated: { form: 'ls path [watch]', replacement: 'ls [-w] path' },
      },
      ls,
    ),
  ],
  ['reconfig', reconfigCommand],
  [
    'removewatches',
    command('path [-c|-d|-a] [-l]', { flags: 'cdpral', wordCount: 1 }, removeWatches),
  ],
  [
    'set',
    command(
      'path data [-s] [-v version] [-b]',
      {
        flags: 'sb',
        optionHelp: [
          ' -b         Supply data in base64 format',
          ' -s         Print znode stats additionally',
          ' -v <arg>   Set with an expected version',
        ],
        valued: 'v',
        wordCount: 2,
      },
      set,
    ),
  ],
  ['setAcl', setAclCommand],
  ['setquota', setQuotaCommand],
  [
    'stat',
    command(
      '[-w] path',
      {
        flags: 'w',
        wordCount: 1,
        maxWordCount: 2,
        deprecated: { form: 'stat path [watch]', replacement: 'stat [-w] path' },
      },
      stat,
    ),
  ],
  [
    'sync',
    command('path', { wordCount: 1 }, async ({ client, print }, args) => {
      await client.sync(pathOf(args));
      print('Sync is OK');
    }),
  ],
  ['whoami', command('', { wordCount: 0 }, whoAmI)],
]);

export async function runCommand(
  name: string,
  words: readonly string[],
  context: CommandContext,
): Promise<void> {
  const found = COMMANDS.get(name);
  assert(found !== undefined, `${name} is a command`);
  const args = parseArguments(words, found.options);
  if (args.options.has('?')) context.print(...LS_HELP);
  if (args.rest.length < found.wordCount) {
    throw new CommandError([`${name} ${found.usage}`, ...found.optionHelp].join('\n'));
  }
  const ignored = args.rest.slice(found.maxWordCount);
  // Refuse extra words. zkCli ignores them, and so would store an unquoted value only up to its
  // first space.
  if (ignored.length > 0 && (name === 'set' || name === 'create')) {
    const dropped = `Nothing was written, because “${ignored.join(' ')}” would be dropped.`;
    throw new CommandError(`${dropped} ${explainQuoting(name)}`);
  }
  await found.run(context, withoutDeprecatedForm(found, args, context));
  if (ignored.length > 0) context.explain(explainIgnored(ignored));
}

/** Translates a deprecated form. Scripts still use these, and zkCli still accepts them. */
function withoutDeprecatedForm(
  { deprecated, wordCount, options }: Command,
  args: Arguments,
  context: CommandContext,
): Arguments {
  if (deprecated === null || args.rest.length <= wordCount) return args;
  const { form, replacement } = deprecated;
  context.printStderr(`'${form}' has been deprecated. Please use '${replacement}' instead.`);
  if (options.flags?.includes('w') !== true) return args;
  return { options: new Map([...args.options, ['w', '']]), rest: args.rest.slice(0, wordCount) };
}

async function ls(context: CommandContext, args: Arguments): Promise<void> {
  const { client, print, watcher, work } = context;
  const path = pathOf(args);
  const watch = args.options.has('w') ? watcher : false;
  if (args.options.has('R')) return printSubtree(context, path, watch);
  const { children, stat: found } = await client.getChildren(path, watch);
  print(await listText(children, work));
  if (args.options.has('s')) print(...statLines(found));
}

/** Sorted, in the form of Java's lists: `[a, b]`. */
async function listText(names: readonly string[], work: LongWork): Promise<string> {
  const pieces: string[] = [];
  await inSlices(batchesOf(await sortedInSlices(names, work)), withoutProgress(work), (batch) =>
    pieces.push(batch.join(', ')),
  );
  return `[${pieces.join(', ')}]`;
}

async function get(context: CommandContext, args: Arguments): Promise<void> {
  const { client, print, watcher, work } = context;
  const watch = args.options.has('w') ? watcher : false;
  const { data, stat: found } = await client.getData(pathOf(args), watch);
  await inSlices(dataLines(data, args), withoutProgress(work), (line) => print(line));
  if (args.options.has('s')) print(...statLines(found));
}

async function set({ client, print }: CommandContext, args: Arguments): Promise<void> {
  const [, text = ''] = args.rest;
  const data = args.options.has('b') ? parseBase64(text) : text;
  const changed = await client.setData(pathOf(args), data, versionOf(args));
  if (args.options.has('s')) print(...statLines(changed));
}

async function stat({ client, print, watcher }: CommandContext, args: Arguments): Promise<void> {
  const path = pathOf(args);
  const found = await client.exists(path, args.options.has('w') ? watcher : false);
  if (found === null) throw keeperError(ErrorCode.NoNode, path);
  print(...statLines(found));
}

async function create(context: CommandContext, args: Arguments): Promise<void> {
  const { client, printStderr } = context;
  const { options } = args;
  const [ephemeral, sequential, container] = ['e', 's', 'c'].map((flag) => options.has(flag));
  if (container && (ephemeral || sequential)) {
    throw new CommandError(
      '-c cannot be combined with -s or -e. Containers cannot be ephemeral or sequential.',
    );
  }
  const ttlText = options.get('t');
  const ttl = ttlText === undefined ? null : javaNumber(ttlText, 64);
  if (ttlText !== undefined && ttl === null) {
    throw new CommandError('-t argument must be a long value');
  }
  const ttlMs = ttl === null ? null : Number(ttl);
  if (ttlMs !== null && ephemeral)
    throw new CommandError('TTLs cannot be used with Ephemeral znodes');
  if (ttlMs !== null && container)
    throw new CommandError('TTLs cannot be used with Container znodes');
  if (ttlMs !== null && (ttlMs <= 0 || ttlMs > MAX_TTL_MS)) {
    throw new CommandError(`ttl must be positive and cannot be larger than: ${MAX_TTL_MS}`);
  }
  const path = args.rest[0] ?? '';
  validatePath(sequential ? `${path}1` : path);
  const [, data = null, list] = args.rest;
  const acl = list === undefined ? OPEN_ACL_UNSAFE : aclOf(list, printStderr);
  // An empty ACL most likely means that the second word of an unquoted value was parsed as the ACL.
  // The server refuses an empty ACL.
  if (acl.length === 0) context.explain(explainQuoting('create'));
  const mode = modeOf({ ephemeral, sequential, container, hasTtl: ttlMs !== null });
  const creating = client.create(path, data, ttlMs === null ? { mode, acl } : { mode, acl, ttlMs });
  const created = await creating.catch((error: unknown) => {
    // Print the error here as well as throwing it, because zkCli prints it twice.
    if (hasCode(error, ErrorCode.InvalidACL)) printStderr(codeText(error));
    throw error;
  });
  printStderr(`Created ${created}`);
}

function modeOf(kind: {
  readonly ephemeral: boolean | undefined;
  readonly sequential: boolean | undefined;
  readonly container: boolean | undefined;
  readonly hasTtl: boolean;
}): CreateMode {
  if (kind.container) return CreateMode.CONTAINER;
  if (kind.hasTtl) {
    return kind.sequential
      ? CreateMode.PERSISTENT_SEQUENTIAL_WITH_TTL
      : CreateMode.PERSISTENT_WITH_TTL;
  }
  if (kind.ephemeral)
    return kind.sequential ? CreateMode.EPHEMERAL_SEQUENTIAL : CreateMode.EPHEMERAL;
  return kind.sequential ? CreateMode.PERSISTENT_SEQUENTIAL : CreateMode.PERSISTENT;
}

async function getAcl({ client, print }: CommandContext, args: Arguments): Promise<void> {
  const { acl, stat: found } = await client.getACL(pathOf(args));
  print(...aclLines(acl ?? []));
  if (args.options.has('s')) print(...statLines(found));
}

async function addWatch({ client, watcher }: CommandContext, args: Arguments): Promise<void> {
  const mode = args.options.get('m')?.toUpperCase() ?? 'PERSISTENT_RECURSIVE';
  const isMode = mode === 'PERSISTENT' || mode === 'PERSISTENT_RECURSIVE';
  if (!isMode || args.rest.length > 1) {
    throw new CommandError(`addWatch ${COMMANDS.get('addWatch')?.usage ?? ''}`);
  }
  await client.addWatch(pathOf(args), AddWatchMode[mode], watcher);
}

/** The flags of `removewatches`, in order of precedence. */
const WATCHER_TYPES = [
  ['c', WatcherType.Children],
  ['d', WatcherType.Data],
  ['p', WatcherType.Persistent],
  ['r', WatcherType.PersistentRecursive],
] as const;

async function removeWatches({ client }: CommandContext, args: Arguments): Promise<void> {
  const [, type = WatcherType.Any] = WATCHER_TYPES.find(([flag]) => args.options.has(flag)) ?? [];
  await client.removeWatches(pathOf(args), type);
}

async function whoAmI({ client, print }: CommandContext): Promise<void> {
  print(
    'Auth scheme: User',
    ...(await client.whoAmI()).map(({ authScheme, user }) => `${authScheme}: ${user}`),
  );
}
