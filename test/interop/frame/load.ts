/**
 * Clients that write continuously and record the replies. Each node has one writer with one request
 * at a time, so its possible final contents are known even if a reply is lost.
 */

import { onTestFinished } from 'vitest';
import type { ZooKeeper } from '../../../src/client/zooKeeper.ts';
import { ErrorCode, KeeperError } from '../../../src/core/wire/errorCodes.ts';
import { newClient } from './client.ts';
import { until } from './until.ts';
import type { TreeImage } from './tree.ts';

/** Null means that the node does not exist. */
type Content = string | null;

const WRITERS_PER_CLIENT = 8;
let loadCount = 0;

export class RecordedLoad {
  readonly #root: string;
  readonly #clients: readonly ZooKeeper[];
  readonly #writers: readonly Promise<void>[];
  /** The possible contents of each node: one after an answered write, several after an unanswered one. */
  readonly #possible = new Map<string, readonly Content[]>();
  #stopping = false;
  /** Writers await this before each request. Null when not paused. */
  #pause: Promise<void> | null = null;
  #underWayCount = 0;
  #acknowledgedCount = 0;

  /** One client for each list of addresses. */
  constructor(clients: readonly (readonly string[])[]) {
    loadCount += 1;
    this.#root = `/load${loadCount}`;
    this.#clients = clients.map((addresses) => newClient(addresses));
    this.#writers = this.#clients.flatMap((client, i) =>
      Array.from({ length: WRITERS_PER_CLIENT }, (_, k) => this.#write(client, `c${i}w${k}`)),
    );
    // A failure is reported to the test when it waits for the load.
    for (const writer of this.#writers) writer.catch(() => {});
    onTestFinished(() => {
      this.#stopping = true;
    });
  }

  get acknowledgedCount(): number {
    return this.#acknowledgedCount;
  }

  /** Resolves when `count` more writes have been acknowledged. */
  async acknowledge(count: number): Promise<void> {
    const goal = this.#acknowledgedCount + count;
    await until(`${count} more acknowledged writes`, () => this.#acknowledgedCount >= goal);
  }

  /** Pauses writing and runs `body` once all replies have arrived. */
  async pausedDuring(body: () => Promise<void>): Promise<void> {
    let goOn = (): void => {};
    this.#pause = new Promise((resolve) => (goOn = resolve));
    try {
      await until('all writes are answered', () => this.#underWayCount === 0);
      await body();
    } finally {
      this.#pause = null;
      goOn();
    }
  }

  /** Resolves when the last reply has arrived and all sessions are closed. */
  async stop(): Promise<void> {
    this.#stopping = true;
    await Promise.all(this.#writers);
    await Promise.all(this.#clients.map((client) => client.close()));
  }

  /** Describes each acknowledged write that is missing from the tree. */
  missingFrom(tree: TreeImage): readonly string[] {
    return [...this.#possible].flatMap(([path, contents]) => {
      const text = tree.get(path);
      const fits = contents.some((content) =>
        content === null ? text === undefined : text?.startsWith(`"${content}" `),
      );
      return fits ? [] : [`${path}: ${text ?? 'missing'}, not one of ${contents.join(', ')}`];
    });
  }

  async #write(client: ZooKeeper, name: string): Promise<void> {
    await ignoring(ErrorCode.NodeExists, () => this.#send(() => client.create(this.#root)));
    for (let n = 0; !this.#stopping; n++) {
      const path = `${this.#root}/${name}-${n}`;
      const alive =
        (await this.#attempt(path, null, 'a', () => client.create(path, 'a'))) &&
        (await this.#attempt(path, 'a', 'b', () => client.setData(path, 'b')));
      if (alive && n % 4 === 0) await this.#attempt(path, 'b', null, () => client.delete(path));
    }
  }

  /** Returns false if the reply was lost. No client writes to that node again. */
  async #attempt(
    path: string,
    before: Content,
    after: Content,
    run: () => Promise<unknown>,
  ): Promise<boolean> {
    try {
      await this.#send(run);
      this.#possible.set(path, [after]);
      this.#acknowledgedCount += 1;
      return true;
    } catch (error) {
      if (!isLoss(error)) throw error;
      this.#possible.set(path, [before, after]);
      return false;
    }
  }

  async #send(run: () => Promise<unknown>): Promise<void> {
    while (this.#pause !== null) await this.#pause;
    this.#underWayCount += 1;
    try {
      await run();
    } finally {
      this.#underWayCount -= 1;
    }
  }
}

const isLoss = (error: unknown): boolean =>
  error instanceof KeeperError && error.code === ErrorCode.ConnectionLoss;

/** Retries until a reply arrives. The error code `expected` counts as success. */
async function ignoring(expected: number, run: () => Promise<unknown>): Promise<void> {
  for (;;) {
    try {
      await run();
      return;
    } catch (error) {
      if (error instanceof KeeperError && error.code === expected) return;
      if (!isLoss(error)) throw error;
    }
  }
}
