/** Each safeguard of `tabkeeper/recipes`, removed. `npm run sim:recipes -- --mutants` checks that its program notices. */

import type { RECIPE_PROGRAMS } from '../recipes/programs.ts';
import type { Mutant } from './mutant.ts';

type ProgramName = keyof typeof RECIPE_PROGRAMS;

export interface RecipeMutant extends Mutant {
  /** The program that must fail. */
  readonly program: ProgramName;
}

type Row = readonly [name: string, from: string, to: string];

const mutantsOf = (program: ProgramName, file: string, rows: readonly Row[]): RecipeMutant[] =>
  rows.map(([name, from, to]) => ({ program, name, file: `client/recipes/${file}.ts`, from, to }));

export const RECIPE_MUTANTS: readonly RecipeMutant[] = [
  ...mutantsOf('retry', 'retry', [
    ['ConnectionLoss is not retried', 'if (!isInterruption(error)) throw error;', 'throw error;'],
  ]),
  ...mutantsOf('retry', 'waiting', [
    ['a wait ignores the end of its session', "zk.on('state', wakeup.notify)", '() => {}'],
    ['any event counts as a deletion', 'while ((await retry(read', 'if ((await retry(read'],
  ]),
  ...mutantsOf('lock', 'queue', [
    ['an interrupted create is repeated blindly', 'if (created !== undefined) return created;', ''],
    ['the own znode is looked for without a sync', 'await zk.sync(queue.path);', ''],
    ['contenders are sorted by their whole name', 'numberOf(a) < numberOf(b)', 'a < b'],
    [
      'every contender watches the holder',
      'await waitForDeletion(zk, ahead, { signal: queue.signal });',
      'await waitForDeletion(zk, contenders[0], { signal: queue.signal });',
    ],
    [
      'the queue is not read again after a wait',
      'await waitForDeletion(zk, ahead, { signal: queue.signal });',
      'await waitForDeletion(zk, ahead, { signal: queue.signal }); break;',
    ],
    [
      'a deleted contender does not join again',
      'if (token === null) continue;',
      'if (token === null) return;',
    ],
    ['the token is the sequence number', 'return stat.czxid;', 'return BigInt(znode.slice(-10));'],
    ['the holder does not watch its znode', 'zk.getData(znode, revoke)', 'zk.getData(znode)'],
    ['a release is not retried', 'retry(() => zk.delete(znode))', 'zk.delete(znode)'],
    [
      'a repeated release fails with NoNode',
      'nullOn(ErrorCode.NoNode, ErrorCode.SessionExpired)',
      'nullOn(ErrorCode.SessionExpired)',
    ],
    [
      'a cancelled create leaves its znode',
      'const leaving = joining.then(',
      'const leaving = abortable(joining, queue.signal).then(',
    ],
    [
      'a release waits for the connection',
      'await waitWhileConnected(zk, leaving);',
      'await leaving;',
    ],
    ['the signal outlives the lease', 'lease.abort(new Error(`${queue.path} was released`));', ''],
  ]),
  ...mutantsOf('lock', 'waiting', [
    ['only expiry aborts the signal', "zk.state !== 'connected'", "zk.state === 'expired'"],
  ]),
  ...mutantsOf('lock', 'parents', [
    [
      'a parent that another client created is an error',
      'nullOn(ErrorCode.NodeExists)',
      'nullOn()',
    ],
  ]),
  ...mutantsOf('election', 'election', [
    [
      'an interrupted leader does not stand again',
      "if (outcome === 'resigned') return;",
      'return;',
    ],
    ['a leader is not asked to stop', '[lease.signal, stop]', '[lease.signal]'],
    ['a thrown abort reason ends the candidacy', 'error === signal.reason || ', ''],
    ["a leader's ConnectionLoss ends the candidacy", ' || isInterruption(error)', ''],
  ]),
  ...mutantsOf('update', 'update', [
    ['the write is unconditional', 'next, stat.version)', 'next)'],
    ['BadVersion after ConnectionLoss starts again', 'if (attempts > 1) throw', 'if (false) throw'],
    ['a conflict is not retried', 'if (hasCode(error, ErrorCode.BadVersion)) continue;', ''],
    ['an aborted write counts as not applied', 'signal?.aborted === true || ', ''],
    ['a write cut off by close() counts as not applied', " || zk.state === 'closed'", ''],
  ]),
  ...mutantsOf('group', 'group', [
    ['an existing znode is an error', 'nullOn(ErrorCode.NodeExists)', 'nullOn()'],
    [
      'a member does not watch its znode',
      'await waitForDeletion(zk, znode, { signal });',
      "await waitForDeletion(zk, '/', { signal });",
    ],
  ]),
  ...mutantsOf('group', 'session', [
    [
      'an expired session is not replaced',
      'if (!hasCode(error, ErrorCode.SessionExpired)) throw error;',
      'throw error;',
    ],
    ['the session stays open after leaving', 'await zk.close();', ''],
  ]),
  ...mutantsOf('cache', 'waiting', [
    ['a notification during a read is lost', 'this.#isPending = true;', ''],
  ]),
  ...mutantsOf('cache', 'cache', [
    ['nothing is read after a reconnect', "zk.on('state', invalidateAll);", ''],
    ['only the root is read after a reconnect', '[path, ...tree.keys()]', '[path]'],
    [
      'changes during a read are forgotten',
      'stale.clear();\n      await refresh(zk, path, tree, batch, signal);',
      'await refresh(zk, path, tree, batch, signal); stale.clear();',
    ],
    ['descendants are not loaded', 'if (!tree.has(child)) batch.add(child);', ''],
    [
      'changes are detected by version',
      'a.mzxid === b?.mzxid && a.mtime === b.mtime',
      'a.version === b?.version',
    ],
    [
      'an unchanged tree is reported',
      'if (reported !== null && isSame(reported, tree)) continue;',
      '',
    ],
  ]),
];
