/** Replays the printed lines of a report on a plain model of the tree. It shares no code with the report. */

import {
  apply,
  canRead,
  type Change,
  newTree,
  type Operation,
  parentOf,
  refusalOf,
  type Tree,
} from './modelTree.ts';
import { Watches } from './modelWatches.ts';

const LINE = /^ *([\d.]+) s +(--|the leader|the tab of server \d|\w+(?: \(\d+\))?) +(.*)$/;
const REMARK = / \(((?:sent|answered|arrived|stale|read-only|on reconnecting)[^()]*)\)$/;
const CALL = /^(?:multi \((.*)\)|([^:]*))(?:: (.*))?$/;
const NO_CALL = /^(opened a session|reconnected|was told|noted: )/;
const WATCHING_READS = ['getData', 'exists', 'getChildren'];
const READS = [...WATCHING_READS, 'getACL', 'getAllChildrenNumber', 'getEphemerals'];
const OPERATION = /^(\S*) ?(\S*)( = "\w+")? ?(.*)$/;

/** Returns one complaint for each line that cannot have happened where it stands. */
export function replayReport(text: string): readonly string[] {
  const model = new Model();
  let lastS = 0;
  const complaints = text.split('\n').flatMap((line) => {
    const [, time, client = '', whole] = LINE.exec(line) ?? [];
    const [, fact] = /^ +\^ (.*)/.exec(line) ?? [];
    if (fact !== undefined) return model.isTrue(fact) ? [] : `fact: ${fact}`;
    if (whole === undefined)
      return /^(What happened|Still armed|Session 0x| +… \d+ unrecorded)/.test(line) ? [] : line;
    const why = Number(time) < lastS ? 'time' : null;
    lastS = Number(time);
    const complaint = model.replay(
      client,
      whole.replace(REMARK, ''),
      REMARK.exec(whole)?.[1] ?? '',
    );
    return (why ?? complaint) === null ? [] : `${why ?? complaint}: ${line.trim()}`;
  });
  return [...complaints, ...model.listLostEvents()];
}

class Model {
  readonly #tree = newTree();
  readonly #pastTrees: Tree[] = [];
  readonly #pastChanges: Change[] = [];
  readonly #watches = new Map<string, Watches>();
  /** The paths of the writes whose outcome is unknown. */
  readonly #unknown = new Set<string>();

  /** The tree before the last step, and the watches that were set then, such as `a data /t`. */
  #before = { tree: newTree(), watches: new Set<string>() };

  /** Checks a fact about the last step. Those that only quote other lines pass. */
  isTrue(fact: string): boolean {
    const [, path = '', owner] = /^(\S+) was an ephemeral znode of (.*)/.exec(fact) ?? [];
    if (owner !== undefined) return this.#before.tree.get(path)?.owner === owner;
    const [, client, children, watched] =
      /^(.*) had no watch on (the children of )?(\S+):/.exec(fact) ?? [];
    return !this.#before.watches.has(`${client} ${children ? 'children' : 'data'} ${watched}`);
  }

  /** Returns what is wrong with the step, or null. */
  replay(client: string, step: string, remark: string): string | null {
    const set = [...this.#watches].flatMap(([name, own]) =>
      own.sureKeys.map((key) => `${name} ${key}`),
    );
    this.#before = { tree: new Map(this.#tree), watches: new Set(set) };
    if (client === '--') {
      const gone = /^session \S+ "(.*)" expired/.exec(step)?.[1];
      return gone === undefined ? null : this.#endSession(gone, step);
    }
    if (/^(closed its session|its session expired)/.test(step))
      return this.#endSession(client, step);
    const [, reaped] = /^deleted (\S+), an empty container/.exec(step) ?? [];
    if (reaped !== undefined)
      return this.#write(client, [{ verb: 'delete', path: reaped, detail: '' }], '');
    const watches = this.#watchesOf(client);
    if (step === 'lost its connection') watches.lostConnection();
    if (step === 'lost its connection' || NO_CALL.test(step)) return null;
    const [, event, path = ''] = /^was notified: (\w+) (\S+)$/.exec(step) ?? [];
    if (event === undefined) return this.#call(client, step, remark);
    const hasCause = watches.notified({ event, path }, remark.includes('on reconnecting'));
    return hasCause || this.#isUnknown(path) ? null : 'no cause';
  }

  listLostEvents(): readonly string[] {
    return [...this.#watches].flatMap(([client, { missed }]) =>
      missed.map(({ event, path }) => `lost event: ${client} ${event} ${path}`),
    );
  }

  #call(client: string, step: string, remark: string): string | null {
    const [, multi, single = '', outcome = ''] = CALL.exec(step) ?? [];
    const operations = (multi ?? single).split(', ').map((text): Operation => {
      const [, verb = '', path = '', value = '', detail = ''] = OPERATION.exec(text) ?? [];
      return { verb, path, value, detail };
    });
    const [first] = operations;
    if (first?.path.startsWith('/') !== true) return 'unreadable';
    if (outcome.startsWith('outcome unknown')) {
      for (const { path } of operations) this.#unknown.add(path);
      for (const each of this.#watches.values()) each.excuse((path) => this.#isUnknown(path));
      return null;
    }
    if (/^(no reply|not applied|lost by)|Session(Expired|Moved)/.test(outcome)) return null;
    const watches = this.#watchesOf(client);
    const isWrite = !['sync', 'addWatch', ...READS].includes(first.verb);
    const complaint = isWrite ? this.#write(client, operations, outcome) : null;
    if (!outcome.includes(', but ')) watches.answered();
    if (first.verb === 'addWatch') watches.addWatch(first, this.#pastChanges);
    return READS.includes(first.verb) ? this.#read(client, first, outcome, remark) : complaint;
  }

  #read(client: string, read: Operation, result: string, remark: string): string | null {
    const isStale = /stale: server \d/.test(remark);
    const isWatching = read.detail !== '' && (result !== 'NoNode' || read.verb === 'exists');
    const isInTime =
      !WATCHING_READS.includes(read.verb) ||
      this.#watchesOf(client).read(read, isWatching, isStale ? this.#pastChanges : null);
    if (this.#isUnknown(read.path)) return null;
    // Even a stale result must once have been true.
    const trees = isStale ? this.#pastTrees : [this.#tree];
    if (!trees.some((tree) => canRead(tree, read, result, client))) return 'read';
    return isInTime ? null : 'read before its notification';
  }

  #write(client: string, operations: readonly Operation[], outcome: string): string | null {
    const printed = /^(?:refused with )?([A-Z][a-z]\w+)/.exec(outcome)?.[1] ?? null;
    const trial = new Map(this.#tree);
    const versions: string[] = [];
    const refusals = operations.map((operation) => {
      const own = refusalOf(trial, operation);
      apply(trial, operation, client);
      const { version, aclVersion } = trial.get(operation.path) ?? {};
      if (operation.verb === 'setData') versions.push(`version ${version}`);
      if (operation.verb === 'setACL') versions.push(`version ${aclVersion}`);
      return own;
    });
    const failedAt = refusals.findIndex((each) => each !== null);
    const refusal = refusals[failedAt] ?? null;
    if (printed === null) this.#commit(client, operations);
    if (operations.some(({ path }) => this.#isUnknown(path))) return null;
    const printedVersions = outcome.match(/version \d+/g);
    if (printedVersions !== null && String(printedVersions) !== String(versions)) return 'version';
    const printedAt = / at operation (\d+)/.exec(outcome)?.[1];
    // Without a reply, the events may not tell two operations apart.
    const mustSay = printed !== null && operations.length > 1 && !outcome.includes(', but ');
    if ((mustSay || printedAt !== undefined) && Number(printedAt) !== failedAt + 1)
      return 'operation';
    return refusal === printed ? null : `write, which gives ${refusal}`;
  }

  #endSession(client: string, step: string): string | null {
    this.#watchesOf(client).lostConnection();
    const printed = /which deleted (.*)/.exec(step)?.[1]?.split(', ') ?? [];
    const owned = [...this.#tree].flatMap(([path, { owner }]) => (owner === client ? path : []));
    const known = (paths: readonly string[]): string =>
      String(paths.filter((path) => !this.#isUnknown(path)).sort());
    this.#commit(
      client,
      printed.map((path) => ({ verb: 'delete', path, detail: '' })),
    );
    return known(printed) === known(owned) ? null : 'ephemerals';
  }

  #commit(client: string, operations: readonly Operation[]): void {
    this.#pastTrees.push(new Map(this.#tree));
    const changes = operations.flatMap((operation) => apply(this.#tree, operation, client));
    this.#pastChanges.push(...changes);
    for (const watches of this.#watches.values()) {
      for (const change of changes) watches.changed(change);
      watches.excuse((path) => this.#isUnknown(path));
    }
  }

  /** A write also decides what its znode's parent and children allow. A sequential one takes a number from its siblings. */
  #isUnknown(path: string): boolean {
    const isNumbered = /\d{10}$/.test(path);
    return [...this.#unknown].some(
      (each) =>
        [path, parentOf(path)].includes(each) ||
        parentOf(each) === path ||
        (isNumbered && parentOf(each) === parentOf(path)),
    );
  }

  #watchesOf(client: string): Watches {
    const watches = this.#watches.get(client) ?? new Watches();
    this.#watches.set(client, watches);
    return watches;
  }
}
