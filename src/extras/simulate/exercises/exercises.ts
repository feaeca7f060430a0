/**
 * The exercises of the Code page, as plain data. Each has a folder with its starter code, solution and checker. They
 * are source text, so that the page's sandbox and a copied Vitest test run exactly the same code.
 */

import { EXERCISE_TITLES, type ExerciseId } from '../../lab/lessons/exerciseTitles.ts';
import type { SimulateOptions } from '../results.ts';

/** Something that a checker passes to the visitor's function, besides what every client gets. */
export interface ProvidedName {
  readonly name: string;
  readonly signature: string;
  readonly description: string;
}

export interface Exercise {
  /** Used in links and stored drafts, so it never changes. */
  readonly id: string;
  readonly title: string;
  /** Two sentences. Here and in the hint, code is in `backticks`. */
  readonly task: string;
  readonly hint: string | null;
  /** An ES module with a default export. It may import from `tabkeeper/client` and `tabkeeper/recipes`. */
  readonly starter: string;
  readonly solution: string | null;
  /** One JavaScript expression without imports: a function from the module's default export to a program. */
  readonly checker: string;
  readonly provides: readonly ProvidedName[];
  /** Pass these to `simulate()`. */
  readonly options: Pick<SimulateOptions, 'faults'>;
}

const SOURCES = import.meta.glob<string>('./*/*.js', {
  query: '?raw',
  import: 'default',
  eager: true,
});

function sourceOf(id: string, name: string): string {
  const source = SOURCES[`./${id}/${name}.js`];
  if (source === undefined) throw new Error(`the exercise "${id}" has no ${name}.js`);
  // Git may have checked the file out with Windows line endings.
  return source.replaceAll('\r\n', '\n');
}

type Description = { readonly id: ExerciseId } & Pick<Exercise, 'task' | 'hint'> &
  Partial<Pick<Exercise, 'provides' | 'options'>>;

const withSources = (description: Description): Exercise => ({
  provides: [],
  options: {},
  ...description,
  title: EXERCISE_TITLES[description.id],
  starter: sourceOf(description.id, 'starter'),
  solution: sourceOf(description.id, 'solution'),
  checker: sourceOf(description.id, 'checker').replace(/^[^]*?export default ([^]*);\s*$/, '$1'),
});

const DESCRIPTIONS: readonly Description[] = [
  {
    id: 'config-watch',
    task: 'Call `apply()` with the text in `/config`, and again whenever it changes. A client may skip a version, but it must end up with the latest one.',
    hint: 'A watch is set only if its read succeeds. What calls `reload()` again after a read has failed? `retry()` from `tabkeeper/recipes` repeats a call after `ConnectionLoss`.',
    provides: [
      {
        name: 'apply',
        signature: '(text: string) => void',
        description: 'Makes this the configuration of the client.',
      },
    ],
  },
  {
    id: 'membership',
    task: 'Register each client as an ephemeral znode, `/members/<name>`. A client that is still running must be listed there once the faults are over.',
    hint: 'When a session expires, its ephemeral znodes are deleted and `zk` never reconnects. Open a new session with `connect()`, and register again.',
    // The `pause` fault is left out. It would show the same bug, with a longer explanation.
    options: {
      faults: [
        'lostReply',
        'lostRequest',
        'disconnect',
        'expire',
        'crashLeader',
        'partition',
        'lag',
      ],
    },
  },
  {
    id: 'herd',
    task: 'Wait until your znode is the first in the queue at `/lock`. A client that leaves the queue should wake one other client, not all of them.',
    hint: 'Watch only the znode just ahead of yours, for example with `waitForDeletion()` from `tabkeeper/recipes`. Its owner may give up before its turn, so read the queue again when it is gone.',
    provides: [
      { name: 'mine', signature: 'string', description: "The path of this client's znode." },
    ],
  },
  {
    id: 'fencing',
    task: 'Add 1 to a balance that is stored outside ZooKeeper. The lock is correct, but no deposit may be lost even if a client is paused while it holds the lock.',
    hint: 'A client can be paused just after any check, so only the storage can refuse its late write. `withLock()` passes a `token` that grows with each holder. Which calls need it?',
    provides: [
      {
        name: 'storage',
        signature: '{ read(token?), write(balance, token?) }',
        description: 'A database. It refuses a write if an earlier call had a larger token.',
      },
    ],
  },
  {
    id: 'lock',
    task: 'Take the lock at `/lock`, call `work()`, and release the lock. Only one client may work at a time, and every client must get its turn.',
    hint: 'A `create` that fails with `ConnectionLoss` may have created the znode. Before you create another, call `zk.sync()` and look for it with `zk.getEphemerals()`.',
    provides: [
      {
        name: 'work',
        signature: '() => Promise<void>',
        description: 'The work that the lock protects.',
      },
    ],
  },
  {
    id: 'counter',
    task: 'Add 1 to the number in `/counter`. Every call must count exactly once, whatever happens to the connection.',
    hint: 'A write that fails with `ConnectionLoss` may have been applied. With `zk.multi()` you can change the counter and, in the same transaction, create a znode named after `id` that a second attempt will find.',
    provides: [
      { name: 'id', signature: 'string', description: 'Names this increment, such as Alice-1.' },
    ],
  },
  {
    id: 'election',
    task: 'Elect a leader, and report it with `startLeading()` and `stopLeading()`. Two clients must never lead at once, and a leader that goes must be replaced.',
    hint: "A client learns that its session has expired only when it reconnects, and by then another client leads. `zk.on('state', listener)` reports `disconnected` much earlier.",
    provides: [
      { name: 'startLeading', signature: '() => void', description: 'This client now leads.' },
      { name: 'stopLeading', signature: '() => void', description: 'This client does not lead.' },
    ],
    // `pause`, `partition` and `lag` are left out, because no solution could pass them. A client
    // cannot step down as the leader while it is paused, or while its server still answers but is
    // cut off from the other servers.
    options: { faults: ['lostReply', 'lostRequest', 'disconnect', 'expire', 'crashLeader'] },
  },
  {
    id: 'work-queue',
    task: 'Call `handle()` for each task in `/tasks`, remove the task, and return when none is left. No task may be lost, and a task may be repeated only if the session of its worker expired.',
    hint: 'Delete a task only after it is handled. Until then, keep other workers away with an ephemeral znode under `/claims`. Its `ephemeralOwner` tells you whether a claim is yours.',
    provides: [
      {
        name: 'handle',
        signature: '(task: string) => Promise<void>',
        description: 'Carries out the task with this name.',
      },
    ],
  },
];

/** The exercises in the order of the menu, easiest first. The last one is a blank page, whose default export is a whole program. */
export const EXERCISES: readonly Exercise[] = [
  ...DESCRIPTIONS.map(withSources),
  {
    id: 'blank',
    title: 'Blank page',
    task: 'Write any program, and state what must hold with `assert()`. A run also fails on an uncaught error or a deadlock.',
    hint: null,
    starter: sourceOf('blank', 'starter'),
    solution: null,
    checker: '(program) => program',
    provides: [],
    options: {},
  },
];
