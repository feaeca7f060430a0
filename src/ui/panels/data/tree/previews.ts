/**
 * The value previews of the rendered rows. They cost the server little: only rendered rows are read, large values are
 * not read at all, and a znode that changes all the time is read a few times a second at most.
 */

import { SvelteMap } from 'svelte/reactivity';
import type { ZooKeeper } from '../../../../client/zooKeeper.ts';
import type { Stat } from '../../../../core/wire/dataRecords.ts';
import { sizeText } from '../../../base/util/sizeText.ts';
import { previewText } from '../../../views/znodes/contentViews.ts';
import { isNoAuth, isNoNode, readProblemOf } from '../../../views/znodes/problemText.ts';

/** For a larger value, the preview is its size. */
const MAX_READ_BYTES = 8 * 1024;
/** The pause after a round of reads, for each row in it. */
const PAUSE_PER_ROW_MS = 10;

export interface Preview {
  readonly text: string;
  /** Null if the ACL does not let this session read the znode. */
  readonly stat: Stat | null;
  /** Missing if the value was not read. */
  readonly data?: Uint8Array | null;
}

export interface PreviewListener {
  onstat(path: string, stat: Stat): void;
  /** Called once the preview is in `byPath`. */
  onread(path: string, stat: Stat): void;
  onproblem(problem: string): void;
}

export class Previews {
  readonly byPath: SvelteMap<string, Preview>;
  readonly #client: ZooKeeper;
  readonly #listener: PreviewListener;
  #visible: ReadonlySet<string> = new Set();
  readonly #outdated = new Set<string>();
  #isBusy = false;

  constructor(client: ZooKeeper, known: ReadonlyMap<string, Preview>, listener: PreviewListener) {
    this.byPath = new SvelteMap(known);
    this.#client = client;
    this.#listener = listener;
  }

  setVisible(paths: readonly string[]): void {
    for (const path of paths) if (!this.#visible.has(path)) this.#outdated.add(path);
    this.#visible = new Set(paths);
    for (const known of [this.byPath, this.#outdated]) {
      for (const path of known.keys()) if (!this.#visible.has(path)) known.delete(path);
    }
  }

  invalidate(path: string): void {
    if (this.#visible.has(path)) this.#outdated.add(path);
  }

  invalidateAll(): void {
    for (const path of this.#visible) this.#outdated.add(path);
  }

  /** Reads the outdated previews, one round at a time. */
  async refresh(): Promise<void> {
    const canRead = this.#client.state === 'connected' || this.#client.readOnly;
    if (this.#isBusy || this.#outdated.size === 0 || !canRead) return;
    this.#isBusy = true;
    const paths = [...this.#outdated];
    this.#outdated.clear();
    const problem = await readProblemOf(async () => {
      const previews = await Promise.all(paths.map((path) => this.read(path)));
      for (const [index, path] of paths.entries()) {
        const preview = previews[index] ?? null;
        if (preview === null || !this.#visible.has(path)) continue;
        this.byPath.set(path, preview);
        if (preview.stat !== null) this.#listener.onread(path, preview.stat);
      }
    });
    if (problem !== null) this.#listener.onproblem(problem);
    setTimeout(() => {
      this.#isBusy = false;
      void this.refresh();
    }, paths.length * PAUSE_PER_ROW_MS);
  }

  /** Null if the znode was just deleted. */
  async read(path: string): Promise<Preview | null> {
    try {
      const stat = await this.#client.exists(path);
      if (stat === null) return null;
      this.#listener.onstat(path, stat);
      if (stat.dataLength === 0) return { text: '', stat, data: null };
      if (stat.dataLength > MAX_READ_BYTES) return { text: sizeText(stat.dataLength), stat };
      const read = await this.#client.getData(path);
      return { text: previewText(read.data), ...read };
    } catch (error) {
      if (isNoAuth(error)) return { text: '', stat: null };
      if (isNoNode(error)) return null;
      throw error;
    }
  }
}
