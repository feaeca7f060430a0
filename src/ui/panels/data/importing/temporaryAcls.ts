/**
 * A znode's ACL may not let this session create its children. Such a znode is created with a temporary, wider ACL,
 * and gets its final one right after its last child. That takes a separate request, since a `multi` cannot set an
 * ACL.
 */

import type { ZooKeeper } from '../../../../client/zooKeeper.ts';
import { parentPath } from '../../../../core/tree/paths.ts';
import { type ACL, Perms } from '../../../../core/wire/dataRecords.ts';
import type { MultiOp } from '../../../../core/wire/multiRecords.ts';
import { isConnectionLoss } from '../../../views/znodes/problemText.ts';
import { inSlices } from '../../../base/scheduling/inSlices.ts';
import { type LongWork, withoutProgress } from '../../../base/scheduling/longWork.ts';
import {
  temporaryAcl,
  type Identity,
  identityOf,
  definitelyAllows,
} from '../subtree/permissions.ts';
import type { ImportStep } from '../subtree/importSteps.ts';
import type { CounterPlan } from '../subtree/sequenceCounters.ts';

interface RestrictedZnode {
  readonly acl: readonly ACL[];
  readonly hasPlaceholders: boolean;
  /** Null for a znode that gets no children. */
  lastChild: string | null;
}

export class TemporaryAcls {
  readonly #client: ZooKeeper;
  readonly #identity: Identity;
  readonly #restricted: ReadonlyMap<string, RestrictedZnode>;
  /** Created, but some children are still to come. */
  readonly #unfinished = new Set<string>();
  /** Their `multi` got no reply. Their ACLs are left alone, since another client may have created them. */
  #unconfirmed: readonly string[] = [];

  private constructor(
    client: ZooKeeper,
    identity: Identity,
    restricted: ReadonlyMap<string, RestrictedZnode>,
  ) {
    this.#client = client;
    this.#identity = identity;
    this.#restricted = restricted;
  }

  /** @param steps parents before their children */
  static async of(
    client: ZooKeeper,
    steps: readonly ImportStep[],
    { placeholders }: CounterPlan,
    work: LongWork,
  ): Promise<TemporaryAcls> {
    const identity = await identityOf(client);
    const restricted = new Map<string, RestrictedZnode>();
    await inSlices(steps, withoutProgress(work), (step) => {
      if (step.kind !== 'create') return;
      const { path, znode } = step;
      const parent = restricted.get(parentPath(path));
      if (parent !== undefined) parent.lastChild = path;
      const hasPlaceholders = placeholders.has(path);
      const needed = hasPlaceholders ? [Perms.CREATE, Perms.DELETE] : [Perms.CREATE];
      if (!needed.every((perms) => definitelyAllows(znode.acl, perms, identity))) {
        restricted.set(path, { acl: znode.acl, hasPlaceholders, lastChild: null });
      }
    });
    return new TemporaryAcls(client, identity, restricted);
  }

  /** Yields the steps, with a temporary ACL wherever one is needed. */
  *addTo(steps: Iterable<ImportStep>): Generator<ImportStep> {
    for (const step of steps) {
      if (step.kind === 'create' && this.#needsTemporaryAcl(step.path)) {
        const { znode } = step;
        const hasPlaceholders = this.#restricted.get(step.path)?.hasPlaceholders === true;
        const acl = temporaryAcl(znode.acl, this.#identity, hasPlaceholders);
        yield { ...step, znode: { ...znode, acl } };
      } else yield step;
    }
  }

  /** The znodes that may still have a temporary ACL. */
  get remaining(): readonly string[] {
    return [...this.#unfinished, ...this.#unconfirmed];
  }

  /** Sends one `multi`, then sets the final ACL of each znode whose last child was in it. */
  async send(ops: readonly MultiOp[]): Promise<void> {
    const paths = ops.map(({ path }) => path);
    await this.#client.multi(ops).catch((error: unknown) => {
      if (isConnectionLoss(error))
        this.#unconfirmed = paths.filter((path) => this.#needsTemporaryAcl(path));
      throw error;
    });
    const finished: string[] = [];
    for (const path of paths) {
      if (this.#needsTemporaryAcl(path)) this.#unfinished.add(path);
      const parent = parentPath(path);
      if (this.#restricted.get(parent)?.lastChild === path) finished.push(parent);
    }
    await Promise.all(finished.map((path) => this.#setFinalAcl(path)));
  }

  /** Sets the final ACL of every created znode. Failures stay in {@link remaining}. */
  async resetAll(): Promise<void> {
    await Promise.allSettled([...this.#unfinished].map((path) => this.#setFinalAcl(path)));
  }

  #needsTemporaryAcl(path: string): boolean {
    return (this.#restricted.get(path)?.lastChild ?? null) !== null;
  }

  async #setFinalAcl(path: string): Promise<void> {
    await this.#client.setACL(path, this.#restricted.get(path)?.acl ?? []);
    this.#unfinished.delete(path);
  }
}
