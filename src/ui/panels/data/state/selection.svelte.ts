/** The selected path, and the znode that the editor shows for it. */

import type { ZooKeeper } from '../../../../client/zooKeeper.ts';
import { parentPath } from '../../../../core/tree/paths.ts';
import type { Stat } from '../../../../core/wire/dataRecords.ts';
import { isNoAuth, isNoNode } from '../../../views/znodes/problemText.ts';
import type { LiveTree } from '../tree/liveTree.svelte.ts';

/**
 * The longest time that the previous znode stays on screen. A normal read finishes sooner, so the
 * editor changes only once.
 */
export const SLOW_READ_MS = 250;

export interface SelectedZnode {
  readonly path: string;
  readonly data: Uint8Array | null;
  readonly stat: Stat;
  /** The znode was deleted after this was read. */
  readonly isDeleted: boolean;
  /** True if the value comes from the row's preview, because the server has not answered yet. */
  readonly isLastKnown?: boolean;
}

export class Selection {
  path: string;
  znode: SelectedZnode | null;
  /** The path whose ACL has refused the last read. */
  refusedPath: string | null = $state(null);
  readonly #client: ZooKeeper;
  readonly #live: LiveTree;
  /**
   * Reads are numbered, so that an older result that is waiting for a frame cannot replace a newer
   * result.
   */
  #readCount = 0;
  #shownRead = 0;

  constructor(client: ZooKeeper, live: LiveTree, path: string, znode: SelectedZnode | null) {
    this.#client = client;
    this.#live = live;
    this.path = $state(path);
    this.znode = $state.raw(znode);
  }

  /**
   * Selects a path, and shows its last known value if the read is slow. Even while connected, a
   * read can be queued behind a write of this session that has no quorum.
   */
  moveTo(path: string): void {
    this.path = path;
    if (this.#client.state !== 'connected' && !this.#client.readOnly) return this.showLastKnown();
    setTimeout(() => {
      if (this.path === path) this.showLastKnown();
    }, SLOW_READ_MS);
  }

  /** Does nothing if the server has already answered. */
  showLastKnown(): void {
    const { path } = this;
    if (this.znode?.path === path) return;
    const { data, stat = null } = this.#live.previews.byPath.get(path) ?? {};
    this.znode =
      data === undefined || stat === null || path === this.refusedPath
        ? null
        : { path, data, stat, isDeleted: false, isLastKnown: true };
  }

  /** `schedule` decides when the result is shown: at once after an action, with the next frame after a watch event. */
  async read(schedule: (show: () => void) => void = (show) => show()): Promise<void> {
    const { path } = this;
    const read = ++this.#readCount;
    const show = (znode: SelectedZnode): void =>
      schedule(() => {
        if (path !== this.path || read < this.#shownRead) return;
        this.#shownRead = read;
        this.znode = znode;
        this.refusedPath = null;
        if (!znode.isDeleted) this.#live.applyStat(path, znode.stat);
      });
    try {
      show({ path, ...(await this.#client.getData(path)), isDeleted: false });
    } catch (error) {
      if (!isNoNode(error)) {
        if (path === this.path) this.#showFailure(error);
        // The editor shows a refusal in place of the data. It is no error, since any client can cause it.
        if (isNoAuth(error)) return;
        throw error;
      }
      if (path !== this.path || path === '/') return;
      // A deleted znode stays on screen, since the user may be reading or editing it.
      if (this.znode?.path === path) return show({ ...this.znode, isDeleted: true });
      this.moveTo(parentPath(path));
      await this.read();
    }
  }

  #showFailure(error: unknown): void {
    if (isNoAuth(error)) {
      this.refusedPath = this.path;
      this.znode = null;
    }
    this.showLastKnown();
  }
}
