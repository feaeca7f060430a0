/** A plain model of one session's watches, for `replayReport.ts`. */

import type { Change, Operation } from './modelTree.ts';

interface Due extends Change {
  /** It may never arrive, because a connection broke or a server lagged. */
  isOptional: boolean;
}

const keysOf = ({ event, path }: Change): readonly string[] => {
  if (event === 'NodeDeleted') return [`data ${path}`, `children ${path}`];
  return [`${event === 'NodeChildrenChanged' ? 'children' : 'data'} ${path}`];
};

const covers = ({ path, detail }: Operation, change: Change): boolean =>
  detail === '(recursive)'
    ? change.event !== 'NodeChildrenChanged' && `${change.path}/`.startsWith(`${path}/`)
    : change.path === path;

export class Watches {
  /** A watch is `unsure` if it has fired while its client was away. It may be restored, and fire later. */
  readonly #oneTime = new Map<string, 'set' | 'unsure'>();
  readonly #persistent: Operation[] = [];
  readonly #due: Due[] = [];
  /** From the loss of a connection until the first reply on the next one. */
  #isAway = false;

  get missed(): readonly Change[] {
    return this.#due.filter(({ isOptional }) => !isOptional);
  }

  /** The one-time watches that it certainly has, such as `data /a`. */
  get sureKeys(): readonly string[] {
    return [...this.#oneTime].flatMap(([key, state]) => (state === 'set' ? key : []));
  }

  lostConnection(): void {
    this.#isAway = true;
    for (const due of this.#due.filter(({ isOptional }) => !isOptional)) {
      due.isOptional = true;
      for (const key of keysOf(due)) this.#oneTime.set(key, this.#oneTime.get(key) ?? 'unsure');
    }
  }

  answered(): void {
    this.#isAway = false;
  }

  /** A server that lags also reports some of the `past` changes. */
  addWatch(operation: Operation, past: readonly Change[]): void {
    this.#persistent.push(operation);
    this.#allow(past.filter((change) => covers(operation, change)));
  }

  /** Returns false if the read shows a change whose notification has not arrived. `lacked` is null unless it is stale. */
  read({ verb, path }: Operation, isWatching: boolean, lacked: readonly Change[] | null): boolean {
    const key = `${verb === 'getChildren' ? 'children' : 'data'} ${path}`;
    const isAbout = (change: Change): boolean => keysOf(change).includes(key);
    if (isWatching) this.#oneTime.set(key, lacked === null ? 'set' : 'unsure');
    if (isWatching && lacked !== null) this.#allow(lacked.filter(isAbout));
    return lacked !== null || !this.missed.some(isAbout);
  }

  changed(change: Change): void {
    const keys = keysOf(change).filter((key) => this.#oneTime.has(key));
    const isCovered = this.#persistent.some((each) => covers(each, change));
    if (keys.length === 0 && !isCovered) return;
    const sure = keys.filter((key) => !this.#isAway && this.#oneTime.get(key) === 'set');
    this.#due.push({ ...change, isOptional: this.#isAway || (!isCovered && sure.length === 0) });
    for (const key of keys) {
      if (sure.includes(key)) this.#oneTime.delete(key);
      else this.#oneTime.set(key, 'unsure');
    }
  }

  /** Returns whether it has a cause. A restored watch reports what is different now, which need not be a single change. */
  notified(change: Change, isRestored: boolean): boolean {
    const keys = keysOf(change);
    // Only a write whose outcome is unknown can have fired a watch that is still set here.
    for (const key of keys) if (this.#oneTime.get(key) === 'set') this.#oneTime.delete(key);
    if (isRestored)
      return this.#due.some(
        (due) => due.isOptional && keysOf(due).some((key) => keys.includes(key)),
      );
    const same = this.#due.filter(
      ({ event, path }) => event === change.event && path === change.path,
    );
    const due = same.find(({ isOptional }) => !isOptional) ?? same[0];
    if (due !== undefined) this.#due.splice(this.#due.indexOf(due), 1);
    return due !== undefined;
  }

  /** For the znodes that a write with an unknown outcome may have changed. */
  excuse(isUnknown: (path: string) => boolean): void {
    for (const due of this.#due) due.isOptional ||= isUnknown(due.path);
  }

  #allow(changes: readonly Change[]): void {
    this.#due.push(...changes.map((change) => ({ ...change, isOptional: true })));
  }
}
