/** What the recipes' programs share. */

import type * as recipes from '../../../src/client/recipes/recipes.ts';
import type { ZooKeeper } from '../../../src/client/zooKeeper.ts';
import type { ClientContext, ProgramContext } from '../../../src/extras/simulate/program.ts';

/** The recipes are a parameter, so that a program can be run against a mutated build of them. */
export type RecipeProgram = (context: ProgramContext, recipes: Recipes) => Promise<void>;
export type Recipes = typeof recipes;

export interface Holder extends recipes.Lease {
  readonly name: string;
  readonly zk: ZooKeeper;
}

/** Like `clients()`, but the sessions stay open afterwards, so that closing them hides no leftover znode. */
export function clientsThatStay(
  { clients }: ProgramContext,
  names: readonly string[],
  body: (client: ClientContext) => Promise<void>,
): Promise<void> {
  let runningCount = names.length;
  return new Promise((resolve, reject) => {
    clients(names, async (client) => {
      await body(client);
      if (--runningCount === 0) resolve();
      await new Promise(() => {});
    }).catch(reject);
  });
}

export const textOf = (data: Uint8Array | null): string =>
  new TextDecoder().decode(data ?? undefined);

/**
 * Returns a function that runs a holder's work and checks the promises of a lease. Holders take turns in the order of
 * their tokens, unless the older one has really lost its znode, and then its signal aborts.
 */
export function leaseChecker(
  context: ProgramContext,
  wasEvicted: (holder: Holder) => boolean = () => false,
): (holder: Holder, work: () => Promise<unknown>) => Promise<void> {
  const { assert, isExpired } = context;
  const working = new Set<Holder>();
  const superseded = new Set<Holder>();
  let newest: Holder | null = null;

  function supersede(older: Holder, newer: Holder): void {
    const hasLost = isExpired(older.zk) || wasEvicted(older);
    assert(hasLost, `${older.name} held a valid lease although ${newer.name} had a later token`);
    superseded.add(older);
  }

  return async (holder, work) => {
    if (newest !== null && holder.token <= newest.token) {
      supersede(holder, newest);
    } else {
      for (const other of working) supersede(other, holder);
      newest = holder;
    }
    const checkSignal = (): void =>
      assert(
        holder.zk.state === 'connected' || holder.signal.aborted,
        `${holder.name} is ${holder.zk.state}, but the signal did not abort`,
      );
    const stopListening = holder.zk.on('state', checkSignal);
    checkSignal();
    working.add(holder);
    try {
      await work();
    } finally {
      working.delete(holder);
      stopListening();
    }
    // Releasing the lease would abort the signal too. If nothing else does, this is reported as a deadlock.
    if (superseded.has(holder) && !holder.signal.aborted) {
      await new Promise((resolve) => holder.signal.addEventListener('abort', resolve));
    }
  };
}
