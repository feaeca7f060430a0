/** Collects the changes from watch events until the page applies them. */

import { parentPath } from '../../../core/tree/paths.ts';
import { nameOf, lowerBound } from './znodeNames.ts';

export interface ChildChanges {
  readonly added: ReadonlySet<string>;
  readonly removed: ReadonlySet<string>;
}

export interface TreeChanges {
  /** Znodes whose rows should flash. */
  readonly paths: readonly string[];
  /** Added and removed names, by parent. */
  readonly parents: ReadonlyMap<string, ChildChanges>;
  /** The selected znode must be read again. */
  readonly selected: boolean;
}

export class ChangeBatch {
  readonly #paths = new Set<string>();
  /** Whether each path exists, according to the last event. */
  readonly #exists = new Map<string, boolean>();
  #selected = false;

  path(path: string): void {
    this.#paths.add(path);
  }

  child(path: string, exists: boolean): void {
    this.#exists.set(path, exists);
  }

  selected(): void {
    this.#selected = true;
  }

  /** Returns all collected changes and removes them from the batch. */
  take(): TreeChanges {
    const parents = new Map<string, { added: Set<string>; removed: Set<string> }>();
    for (const [path, exists] of this.#exists) {
      const parent = parentPath(path);
      const changes = parents.get(parent) ?? { added: new Set(), removed: new Set() };
      (exists ? changes.added : changes.removed).add(nameOf(path));
      parents.set(parent, changes);
    }
    const changes = { paths: [...this.#paths], parents, selected: this.#selected };
    this.#paths.clear();
    this.#exists.clear();
    this.#selected = false;
    return changes;
  }
}

/** Applies `changes` to the sorted `names`. The other names are only copied, which is fast for long lists. */
export function withChanges(
  names: readonly string[],
  { added, removed }: ChildChanges,
): readonly string[] {
  const changed: string[] = [];
  let copied = 0;
  const copyUpTo = (end: number): void => {
    for (; copied < end; copied++) changed.push(names[copied] ?? '');
  };
  for (const name of [...added, ...removed].sort()) {
    copyUpTo(lowerBound(names, name));
    if (names[copied] === name) copied += 1;
    if (added.has(name)) changed.push(name);
  }
  copyUpTo(names.length);
  return changed;
}
