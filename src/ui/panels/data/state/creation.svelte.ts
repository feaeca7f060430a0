/** Creates a znode and its missing parents. The outcome outlives the form that asked for it, and the session. */

import type { CreateOptions, ZooKeeper } from '../../../../client/zooKeeper.ts';
import { describeInvalidPath } from '../../../../core/tree/paths.ts';
import { CreateMode, isSequential } from '../../../../core/wire/createModes.ts';
import { ErrorCode, nullOn } from '../../../../core/wire/errorCodes.ts';
import { pathText } from '../../../../events/narration/index.ts';
import { describeDroppedWrite } from '../../../views/headline/actionCaption.ts';
import { isConnectionLoss, isNoAuth } from '../../../views/znodes/problemText.ts';
import { ancestorsOf } from '../../../views/znodes/znodeNames.ts';
import { type Problem, toProblem } from '../subtree/problem.ts';
import { type UnansweredWrite, wasDropped } from './droppedWrite.ts';

/** `found`: the reply was lost and the znode exists, although another client may have created it. */
type Outcome = Problem &
  (
    | { readonly kind: 'waiting' | 'created' | 'found' | 'failed' | 'dropped' }
    | { readonly kind: 'unanswered'; readonly write: UnansweredWrite }
  );

export class Creation {
  readonly path: string;
  outcome: Outcome;
  readonly #data: Uint8Array;
  readonly #options: CreateOptions;
  readonly #isSequential: boolean;

  constructor(path: string, data: Uint8Array, options: CreateOptions) {
    this.path = path;
    this.#data = data;
    this.#options = options;
    this.#isSequential = isSequential(options.mode ?? CreateMode.PERSISTENT);
    const text = `Waiting for a majority to save ${pathText(path)}…`;
    this.outcome = $state.raw({ kind: 'waiting', text });
  }

  get isSettled(): boolean {
    return this.outcome.kind !== 'waiting' && this.outcome.kind !== 'unanswered';
  }

  get isProblem(): boolean {
    const { kind } = this.outcome;
    return kind === 'failed' || kind === 'dropped' || kind === 'unanswered';
  }

  /** Resolves with the new znode's path, or null after an error. */
  async run(client: ZooKeeper): Promise<string | null> {
    const { path } = this;
    let seenZxid = client.lastZxid;
    let isSent = false;
    try {
      for (const parent of await findMissingParents(client, path, this.#isSequential)) {
        await client.create(parent).catch(nullOn(ErrorCode.NodeExists));
      }
      seenZxid = client.lastZxid;
      isSent = true;
      const created = await client.create(path, this.#data, this.#options);
      this.outcome = { kind: 'created', text: `Created ${pathText(created)}.` };
      return created;
    } catch (error) {
      const problem = toProblem(error);
      if (!isConnectionLoss(error)) this.outcome = { kind: 'failed', ...problem };
      else if (!isSent) this.outcome = describeInterruption(path);
      else
        this.outcome = { kind: 'unanswered', ...problem, write: { op: 'create', path, seenZxid } };
      return null;
    }
  }

  /** Finds out what became of a write without a reply. Call it after reconnecting. */
  async check(client: ZooKeeper, ondropped?: (path: string) => void): Promise<void> {
    const { outcome, path } = this;
    if (outcome.kind !== 'unanswered') return;
    if (await wasDropped(client, outcome.write)) {
      this.outcome = { kind: 'dropped', text: describeDroppedWrite(path) };
      ondropped?.(path);
    } else if (this.#isSequential) {
      // The name of a sequential znode was only in the lost reply, so the znode cannot be looked
      // up.
      this.outcome = { kind: 'failed', text: outcome.text };
    } else {
      this.outcome = (await exists(client, path))
        ? { kind: 'found', text: `The reply was lost, but ${pathText(path)} exists now.` }
        : { kind: 'failed', text: `The reply was lost, and ${pathText(path)} does not exist.` };
    }
  }
}

const describeInterruption = (path: string): Outcome => ({
  kind: 'failed',
  text: `The connection was lost before ${pathText(path)} was created. Try again.`,
});

/**
 * Lists the missing parents from the top down. Returns none for an invalid path, so that the failed
 * create leaves no parents behind.
 */
export async function findMissingParents(
  client: ZooKeeper,
  path: string,
  hasCounter: boolean,
): Promise<readonly string[]> {
  const fullPath = hasCounter ? `${path}0` : path;
  if (describeInvalidPath(fullPath) !== null) return [];
  const parents = ancestorsOf(fullPath).slice(1);
  for (const [index, parent] of parents.entries()) {
    if (!(await exists(client, parent))) return parents.slice(index);
  }
  return [];
}

async function exists(client: ZooKeeper, path: string): Promise<boolean> {
  try {
    return (await client.exists(path)) !== null;
  } catch (error) {
    if (isNoAuth(error)) return true;
    throw error;
  }
}
