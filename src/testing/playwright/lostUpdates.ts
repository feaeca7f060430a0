/**
 * Notices a client that reads a znode, and then overwrites or deletes a later version without passing a version. That is
 * how an update gets lost, but it may also be intended, so it is only a hint for a test that has failed. Pure.
 */

import type { Stat } from '../../core/wire/dataRecords.ts';
import type { Zxid } from '../../core/wire/ids.ts';
import type { LostUpdate } from '../shared/lastWrites.ts';

const MAX_LISTED_COUNT = 5;
/** Of reads, and of znodes. Beyond this, the oldest is forgotten. */
const MAX_KEPT_COUNT = 10_000;

type Version = Pick<Stat, 'czxid' | 'version'>;

/** What a client had last read of a znode when it sent a write. */
export interface Read extends Version {
  readonly client: string;
  readonly path: string;
}

interface Znode {
  /** The highest that any client has seen. */
  readonly version: number;
  /** Set if a client has deleted it without a version, and no later version than the one it read is known yet. */
  readonly deletedAfter?: Read | undefined;
}

export class LostUpdates {
  /** By client and path. */
  readonly #reads = new Map<string, Read>();
  /** By path and `czxid`, so that a znode that is created again counts as another. */
  readonly #znodes = new Map<string, Znode>();
  #last: readonly LostUpdate[] = [];

  /** `client` is a unique name. `stat` is null if the znode does not exist. */
  read(client: string, path: string, stat: Version | null): void {
    if (stat === null) return void this.takeRead(client, path);
    const { czxid, version } = stat;
    keep(this.#reads, `${client}\n${path}`, { client, path, czxid, version });
    this.#saw(path, stat);
  }

  /** Call when a write is sent. A read counts for one write only, since the next may build on that write. */
  takeRead(client: string, path: string): Read | undefined {
    const read = this.#reads.get(`${client}\n${path}`);
    this.#reads.delete(`${client}\n${path}`);
    return read;
  }

  /** The write has changed nothing, so the client may try again with what it had read. */
  refused(read: Read): void {
    if (!this.#reads.has(`${read.client}\n${read.path}`)) this.read(read.client, read.path, read);
  }

  /** `unguarded` is the client's read, unless the write had a version. `stat` is the result. */
  set(
    client: string,
    path: string,
    stat: Version & Pick<Stat, 'mzxid'>,
    unguarded: Read | undefined,
  ): void {
    // This drops a read whose reply came while the write was on its way.
    this.takeRead(client, path);
    this.#saw(path, stat);
    const replaced = stat.version - 1;
    if (unguarded?.czxid === stat.czxid && unguarded.version < replaced)
      this.#add(unguarded, stat.mzxid, `overwrote version ${replaced}`);
  }

  /** The reply has no stat, so only the versions that the test's clients have seen can show what was deleted. */
  deleted(unguarded: Read): void {
    const key = `${unguarded.czxid} ${unguarded.path}`;
    const version = this.#znodes.get(key)?.version ?? unguarded.version;
    keep(this.#znodes, key, { version, deletedAfter: unguarded });
    this.#saw(unguarded.path, unguarded);
  }

  /** The latest ones, oldest first. */
  get last(): readonly LostUpdate[] {
    return this.#last;
  }

  /** The reply to another client's write can come after the reply to the deletion that followed it. */
  #saw(path: string, stat: Version): void {
    const key = `${stat.czxid} ${path}`;
    const known = this.#znodes.get(key);
    const version = Math.max(stat.version, known?.version ?? stat.version);
    const deletedAfter = known?.deletedAfter;
    const isLost = deletedAfter !== undefined && deletedAfter.version < version;
    if (isLost) this.#add(deletedAfter, null, `deleted version ${version} or later`);
    keep(this.#znodes, key, isLost ? { version } : { version, deletedAfter });
  }

  #add({ client, path, czxid, version }: Read, zxid: Zxid | null, effect: string): void {
    const text = `${client} read version ${version}, then ${effect} without passing a version`;
    this.#last = [...this.#last, { path, czxid, zxid, text }].slice(-MAX_LISTED_COUNT);
  }
}

function keep<Value>(map: Map<string, Value>, key: string, value: Value): void {
  map.delete(key);
  map.set(key, value);
  const [oldest] = map.keys();
  if (map.size > MAX_KEPT_COUNT && oldest !== undefined) map.delete(oldest);
}
