/**
 * Nodes whose own access list would keep this session from making their children. They get more rights at first, and their
 * own list right after their last child: a `multi` cannot set one.
 */

import type { ZooKeeper } from '../../client/zooKeeper.ts';
import { parentPath } from '../../core/tree/paths.ts';
import { type ACL, Perms } from '../../core/wire/dataRecords.ts';
import type { MultiOp } from '../../core/wire/multiRecords.ts';
import { isConnectionLoss } from '../znodes/problemText.ts';
import { inTurns } from '../scheduling/inTurns.ts';
import { type LongWork, withoutProgress } from '../scheduling/longWork.ts';
import { fillingList, type Identity, identityOf, surelyAllows } from './access.ts';
import type { ImportStep } from './importStep.ts';

interface ClosedNode {
  readonly acl: readonly ACL[];
  /** Null for a node that gets no children. */
  lastChild: string | null;
}

export class Filling {
  readonly #client: ZooKeeper;
  readonly #who: Identity;
  readonly #closed: ReadonlyMap<string, ClosedNode>;
  /** Made, and not all of their children yet. */
  readonly #halfFilled = new Set<string>();
  /** In a request whose reply was lost. They get no list from here, since somebody else may have made them. */
  #perhapsMade: readonly string[] = [];

  private constructor(client: ZooKeeper, who: Identity, closed: ReadonlyMap<string, ClosedNode>) {
    this.#client = client;
    this.#who = who;
    this.#closed = closed;
  }

  /** @param steps parents before their children */
  static async of(
    client: ZooKeeper,
    steps: readonly ImportStep[],
    work: LongWork,
  ): Promise<Filling> {
    const who = await identityOf(client);
    const closed = new Map<string, ClosedNode>();
    await inTurns(steps, withoutProgress(work), (step) => {
      if (step.kind !== 'create') return;
      const { path, node } = step;
      const parent = closed.get(parentPath(path));
      if (parent !== undefined) parent.lastChild = path;
      if (!surelyAllows(node.acl, Perms.CREATE, who)) {
        closed.set(path, { acl: node.acl, lastChild: null });
      }
    });
    return new Filling(client, who, closed);
  }

  /** The steps, with more rights for the nodes that need them. */
  *open(steps: Iterable<ImportStep>): Generator<ImportStep> {
    for (const step of steps) {
      if (step.kind === 'create' && this.#isFilled(step.path)) {
        const { node } = step;
        yield { ...step, node: { ...node, acl: fillingList(node.acl, this.#who) } };
      } else yield step;
    }
  }

  /** The nodes that may have more rights than their own list gives. */
  get leftOpen(): readonly string[] {
    return [...this.#halfFilled, ...this.#perhapsMade];
  }

  /** Sends one `multi`, then sets the own lists of all nodes that now have their last child. */
  async send(ops: readonly MultiOp[]): Promise<void> {
    const paths = ops.map(({ path }) => path);
    await this.#client.multi(ops).catch((error: unknown) => {
      if (isConnectionLoss(error)) this.#perhapsMade = paths.filter((path) => this.#isFilled(path));
      throw error;
    });
    const full: string[] = [];
    for (const path of paths) {
      if (this.#isFilled(path)) this.#halfFilled.add(path);
      const parent = parentPath(path);
      if (this.#closed.get(parent)?.lastChild === path) full.push(parent);
    }
    await Promise.all(full.map((path) => this.#setOwnList(path)));
  }

  /** Sets the own lists of all nodes that were made. Those where that fails stay in {@link leftOpen}. */
  async closeAll(): Promise<void> {
    await Promise.allSettled([...this.#halfFilled].map((path) => this.#setOwnList(path)));
  }

  #isFilled(path: string): boolean {
    return (this.#closed.get(path)?.lastChild ?? null) !== null;
  }

  async #setOwnList(path: string): Promise<void> {
    await this.#client.setACL(path, this.#closed.get(path)?.acl ?? []);
    this.#halfFilled.delete(path);
  }
}
