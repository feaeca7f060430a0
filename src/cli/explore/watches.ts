/** The watches that a server holds for one connection, as far as the traffic shows them. Pure. */

import type { Zxid } from '../../core/wire/ids.ts';
import type { SetWatches, SetWatches2, WatcherEvent } from '../../core/wire/watchRecords.ts';
import { EventType } from '../../core/wire/watchTypes.ts';

/** `exist` is a watch on a znode that does not exist. */
export type WatchKind = 'data' | 'exist' | 'child' | 'persistent' | 'recursive';

export interface Watch {
  readonly kind: WatchKind;
  readonly path: string;
}

export class Watches {
  readonly #watches = new Map<string, Watch>();

  /** Oldest first. */
  get all(): readonly Watch[] {
    return [...this.#watches.values()];
  }

  add(kind: WatchKind, path: string): void {
    this.#watches.set(`${kind} ${path}`, { kind, path });
  }

  remove(
    path: string,
    kinds: readonly WatchKind[] = ['data', 'exist', 'child', 'persistent', 'recursive'],
  ): void {
    for (const kind of kinds) this.#watches.delete(`${kind} ${path}`);
  }

  fired({ type, path }: WatcherEvent): void {
    if (type === EventType.NodeDeleted) this.remove(path, ['data', 'exist', 'child']);
    else this.remove(path, type === EventType.NodeChildrenChanged ? ['child'] : ['data', 'exist']);
  }

  restore(request: SetWatches & Partial<SetWatches2>): void {
    for (const path of request.dataWatches) this.add('data', path);
    for (const path of request.existWatches) this.add('exist', path);
    for (const path of request.childWatches) this.add('child', path);
    for (const path of request.persistentWatches ?? []) this.add('persistent', path);
    for (const path of request.persistentRecursiveWatches ?? []) this.add('recursive', path);
  }

  toRequest(relativeZxid: Zxid): SetWatches2 {
    const paths = (wanted: WatchKind): string[] =>
      this.all.filter(({ kind }) => kind === wanted).map(({ path }) => path);
    return {
      relativeZxid,
      dataWatches: paths('data'),
      existWatches: paths('exist'),
      childWatches: paths('child'),
      persistentWatches: paths('persistent'),
      persistentRecursiveWatches: paths('recursive'),
    };
  }
}
