/** The watches that a server holds for one connection, as far as the traffic shows them. Pure. */

import type { Zxid } from '../../../../core/wire/ids.ts';
import type { SetWatches, SetWatches2, WatcherEvent } from '../../../../core/wire/watchRecords.ts';
import { EventType } from '../../../../core/wire/watchTypes.ts';
import type { Call } from '../../trace.ts';

/** `exist` is a watch on a znode that does not exist. */
export type WatchKind = 'data' | 'exist' | 'child' | 'persistent' | 'recursive';

export interface Watch {
  readonly kind: WatchKind;
  readonly path: string;
  /** The call that first set the watch. Null if the watch was restored after a reconnection. */
  readonly call: Call | null;
}

function oneTimeKinds(type: WatcherEvent['type']): readonly WatchKind[] {
  if (type === EventType.NodeDeleted) return ['data', 'exist', 'child'];
  return type === EventType.NodeChildrenChanged ? ['child'] : ['data', 'exist'];
}

export class Watches {
  readonly #watches = new Map<string, Watch>();
  /** Every path that has been watched on this connection, even if its watch has fired since. */
  readonly everWatched = new Set<string>();

  /** Oldest first. */
  get all(): readonly Watch[] {
    return [...this.#watches.values()];
  }

  add(kind: WatchKind, path: string, call: Call | null = null): void {
    this.everWatched.add(path);
    const key = `${kind} ${path}`;
    if (!this.#watches.has(key)) this.#watches.set(key, { kind, path, call });
  }

  remove(
    path: string,
    kinds: readonly WatchKind[] = ['data', 'exist', 'child', 'persistent', 'recursive'],
  ): void {
    for (const kind of kinds) this.#watches.delete(`${kind} ${path}`);
  }

  triggeredBy({ type, path }: WatcherEvent): readonly Watch[] {
    const keys = [...oneTimeKinds(type), 'persistent'].map((kind) => `${kind} ${path}`);
    if (type !== EventType.NodeChildrenChanged) {
      const names = path.split('/');
      keys.push(...names.map((_, at) => `recursive ${names.slice(0, at + 1).join('/') || '/'}`));
    }
    return keys.flatMap((key) => this.#watches.get(key) ?? []);
  }

  fired({ type, path }: WatcherEvent): void {
    this.remove(path, oneTimeKinds(type));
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
