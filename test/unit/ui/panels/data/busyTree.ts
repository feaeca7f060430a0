/** A simulated server whose tree `/r` a second client changes between a tab's requests. It records what each of the tab's writes replaces. */

import { Op, ZooKeeper } from '../../../../../src/client/zooKeeper.ts';
import { generateDigest } from '../../../../../src/core/tree/passwordDigest.ts';
import { CreateMode } from '../../../../../src/core/wire/createModes.ts';
import { type ACL, Perms } from '../../../../../src/core/wire/dataRecords.ts';
import { ErrorCode, KeeperError } from '../../../../../src/core/wire/errorCodes.ts';
import { aclText } from '../../../../../src/inspect/data/aclText.ts';
import type { SimEnsemble } from '../../../../../src/platform/sim/ensemble.ts';
import type { SimRandom } from '../../../../../src/platform/sim/simRandom.ts';
import { type LongWork, unwatched } from '../../../../../src/ui/base/scheduling/longWork.ts';
import { ChangeRefusedError } from '../../../../../src/ui/panels/data/change/obstacles.ts';
import type { SubtreeZnode } from '../../../../../src/ui/panels/data/subtree/subtreeFile.ts';

export const FIELDS = ['data', 'acl'] as const;
export type Field = (typeof FIELDS)[number];
/** What the server has, by path. */
export type Tree = ReadonlyMap<string, Record<Field, string> & { isEphemeral: boolean }>;

/** One of the tab's writes to a field. Undefined stands for a missing znode. */
export interface Effect {
  readonly path: string;
  readonly field: Field;
  readonly from: string | undefined;
  readonly to: string | undefined;
  readonly wasEphemeral: boolean;
  /** Since the tab's last read, the znode was recreated, or got a new ACL before a delete. No request can test for that. */
  readonly isBlind: boolean;
}

/** After one of the tab's writes, someone could read a value for the first time. */
export interface Disclosure {
  readonly path: string;
  readonly data: string;
  readonly reader: string;
}

export interface Click {
  readonly error: Error | null;
  readonly effects: readonly Effect[];
  readonly disclosures: readonly Disclosure[];
  /** The paths that the other client wrote meanwhile. */
  readonly disturbed: readonly string[];
  readonly isStopped: boolean;
}

export const PASSWORD = 'al:pw';
const anyone = (perms: number): ACL => ({ perms, id: { scheme: 'world', id: 'anyone' } });
export const user = (credential: string): ACL => ({
  perms: Perms.ALL,
  id: { scheme: 'digest', id: generateDigest(credential) },
});
const OPEN = [anyone(Perms.ALL)];
const RESTRICTED: readonly (readonly ACL[])[] = [
  ...[Perms.WRITE, Perms.WRITE, Perms.CREATE, Perms.DELETE, Perms.ADMIN, Perms.READ].map(
    (denied) => [anyone(Perms.ALL & ~denied)],
  ),
  [anyone(Perms.READ)],
  [user(PASSWORD)],
  [user(PASSWORD), anyone(Perms.READ)],
  [user(PASSWORD), anyone(Perms.ALL & ~Perms.ADMIN)],
  [user(PASSWORD), anyone(Perms.ALL)],
];
const NAMES = ['/', '/a', '/b', '/a/x', '/a/y', '/b/x'];
const LARGE_BYTES = 400_000;
const WRITES = ['multi', 'delete', 'setData', 'setACL'];

export const inRoot = (name: string): string => (name === '/' ? '/r' : `/r${name}`);
export const isBelow = (path: string, root: string): boolean => `${path}/`.startsWith(`${root}/`);
export const aclKey = (acl: readonly ACL[]): string => acl.map(aclText).sort().join(' ');
export const textOf = (data: Uint8Array | null): string =>
  new TextDecoder().decode(data ?? undefined);

const ANYONE = 'world:anyone';
const readersOf = (acl: string): readonly string[] =>
  acl.split(' ').flatMap((entry) => /^(.*):\w*r\w*$/.exec(entry)?.[1] ?? []);
export const mayRead = (reader: string, acl: string): boolean =>
  readersOf(acl).some((each) => each === reader || each === ANYONE);

type Intercept = (name: string, path: unknown, send: () => Promise<unknown>) => Promise<unknown>;
const passOn: Intercept = (_name, _path, send) => send();

export class BusyTree {
  /** Sends one request at a time, so that the other client can write between any two. */
  readonly tab: ZooKeeper;
  /** The other client's writes. */
  readonly theirs: { readonly path: string; readonly kind: string }[] = [];
  readonly #ensemble: SimEnsemble;
  readonly #random: SimRandom;
  readonly #other: ZooKeeper;
  readonly #busyness: number;
  #intercept = passOn;
  #queue: Promise<unknown> = Promise.resolve();
  #valueCount = 0;
  /** The ACLs that each value has had. */
  readonly #aclsOfValue = new Map<string, Set<string>>();

  constructor(ensemble: SimEnsemble, random: SimRandom) {
    const addresses = [ensemble.clientAddress(1)];
    const open = (): ZooKeeper => new ZooKeeper(ensemble.clientMachine().boot(), { addresses });
    this.#ensemble = ensemble;
    this.#random = random;
    this.#other = open();
    this.#busyness = random.pick([0, 0.05, 0.2, 0.4]);
    this.tab = new Proxy(open(), {
      get: (own, name: string) => {
        const member: unknown = Reflect.get(own, name);
        if (typeof member !== 'function') return member;
        return (...args: unknown[]) => {
          const send = (): Promise<unknown> => member.apply(own, args);
          const reply = this.#queue.then(() => this.#intercept(name, args[0], send));
          this.#queue = Promise.allSettled([reply]);
          return reply;
        };
      },
    });
  }

  drawValue(minBytes = 0): Uint8Array {
    return new TextEncoder().encode(`v${this.#valueCount++}`.padEnd(minBytes));
  }

  drawAcl(openChance: number): readonly ACL[] {
    return this.#random.chance(openChance) ? OPEN : this.#random.pick(RESTRICTED);
  }

  /** Sometimes too large for one `multi`. */
  drawZnodes(): readonly SubtreeZnode[] {
    const random = this.#random;
    const names = NAMES.filter((name) => name.length < 3 || random.chance(0.6));
    const large = Array.from({ length: random.chance(0.08) ? 3 : 0 }, (_, at) => `/b/${at}`);
    const drawSmall = () => (random.chance(0.5) ? null : this.drawValue());
    return [...names, ...large].map((path) => ({
      path,
      acl: this.drawAcl(NAMES.includes(path) ? 0.7 : 1),
      data: large.includes(path) ? this.drawValue(LARGE_BYTES) : drawSmall(),
      ephemeral: path.endsWith('/x') && random.chance(0.3),
    }));
  }

  async plant(znodes: readonly SubtreeZnode[]): Promise<void> {
    const other = this.#other;
    await other.addAuth('digest', PASSWORD);
    for (const { path, data, ephemeral } of znodes)
      await other.create(inRoot(path), data, ephemeral ? { mode: CreateMode.EPHEMERAL } : {});
    for (const { path, acl } of znodes) if (acl !== OPEN) await other.setACL(inRoot(path), acl);
  }

  look(): Tree {
    const memory = this.#ensemble.memory(1);
    const tree = new Map<string, Record<Field, string> & { isEphemeral: boolean }>();
    const visit = (path: string): void => {
      const node = memory?.getNode(path);
      if (!memory || !node) return;
      const [data, acl] = [textOf(node.data), aclKey(memory.aclOf(node))];
      tree.set(path, { data, acl, isEphemeral: node.ephemeralOwner !== 0n });
      for (const name of memory.getChildren(path, null).children) visit(`${path}/${name}`);
    };
    visit('/r');
    return tree;
  }

  /** Call before every write, since it may replace a value or an ACL. */
  #noteAcls(tree: Tree): void {
    for (const { data, acl } of tree.values())
      this.#aclsOfValue.set(data, new Set(this.#aclsOfValue.get(data)).add(acl));
  }

  /** Perhaps writes at or below `root`. */
  async disturb(root: string, weight: number): Promise<void> {
    const [random, other] = [this.#random, this.#other];
    if (!random.chance(weight * this.#busyness)) return;
    const path = random.pick(NAMES.map(inRoot).filter((each) => isBelow(each, root)));
    const mode = random.chance(0.2) ? CreateMode.EPHEMERAL : CreateMode.PERSISTENT;
    const writes = {
      set: () => other.setData(path, this.drawValue()),
      acl: () => other.setACL(path, this.drawAcl(0.3)),
      delete: () => other.delete(path),
      recreate: () => other.multi([Op.delete(path), Op.create(path, this.drawValue())]),
      create: () => other.create(path, random.chance(0.5) ? null : this.drawValue(), { mode }),
    };
    const kinds = ['set', 'acl', 'acl', 'delete', 'recreate'] as const;
    const before = this.look();
    this.#noteAcls(before);
    const kind = before.has(path) ? random.pick(kinds) : 'create';
    try {
      await writes[kind]();
      this.theirs.push({ path, kind });
    } catch (error) {
      // ACLs bind this client too.
      if (!(error instanceof KeeperError)) throw error;
    }
  }

  /** Runs the task of a button. Unless it is calm, it may be disturbed, cancelled, or lose a request or a reply. */
  async click(
    root: string,
    task: (work: LongWork) => Promise<void>,
    isCalm = false,
  ): Promise<Click> {
    const [random, { theirs }, start] = [this.#random, this, this.theirs.length];
    const abort = new AbortController();
    const stop = isCalm || random.chance(0.7) ? null : random.pick(['cancel', 'request', 'reply']);
    let [leftCount, isLost, isStopped] = [random.pick([0, 0, 1, 1, 2, 3]), false, false];
    const lost = new KeeperError(ErrorCode.ConnectionLoss, null);
    const effects: Effect[] = [];
    const disclosures: Disclosure[] = [];
    /** How many writes of the other client the tab's last read of a path has seen. */
    const readAt = new Map<unknown, number>();
    let previous = { name: '', path: null as unknown, count: 0 };
    this.#intercept = async (name, path, send) => {
      const isWrite = WRITES.includes(name);
      if (!isCalm) await this.disturb(root, isWrite ? 1 : 0.1);
      const followsData = previous.name === 'getData' && previous.path === path;
      if (name === 'getACL') readAt.set(path, followsData ? previous.count : theirs.length);
      previous = { name, path, count: theirs.length };
      const stopsHere = isWrite && leftCount-- === 0 ? stop : null;
      isStopped ||= stopsHere !== null;
      if (stopsHere === 'cancel') abort.abort();
      if ((isLost ||= stopsHere === 'request')) throw lost;
      if (!isWrite) return send();
      const before = this.look();
      const [outcome] = await Promise.allSettled([send()]);
      const after = this.look();
      this.#noteAcls(before);
      for (const at of new Set([...before.keys(), ...after.keys()])) {
        const since = theirs.slice(readAt.get(at) ?? start).filter((write) => write.path === at);
        const isBlind = since.some(
          ({ kind }) => kind.endsWith('create') || (kind === 'acl' && !after.has(at)),
        );
        const { data = '', acl = '' } = after.get(at) ?? {};
        const earlier = [...(this.#aclsOfValue.get(data) ?? [])];
        // No request can test both the data and the ACL.
        for (const reader of data === '' || since.length > 0 ? [] : readersOf(acl))
          if (!earlier.some((each) => mayRead(reader, each)))
            disclosures.push({ path: at, data, reader });
        const wasEphemeral = before.get(at)?.isEphemeral === true;
        for (const field of FIELDS) {
          const [from, to] = [before.get(at)?.[field], after.get(at)?.[field]];
          if (from !== to) effects.push({ path: at, field, from, to, wasEphemeral, isBlind });
        }
      }
      if ((isLost ||= stopsHere === 'reply')) throw lost;
      if (outcome.status === 'rejected') throw outcome.reason;
      return outcome.value;
    };
    let error: Error | null = null;
    try {
      await task({ ...unwatched, signal: abort.signal });
    } catch (caught) {
      const isExpected = caught instanceof ChangeRefusedError || caught instanceof KeeperError;
      if (!(caught instanceof Error) || !(isExpected || isStopped)) throw caught;
      error = caught;
    }
    await this.#queue;
    this.#intercept = passOn;
    const disturbed = theirs.slice(start).map(({ path }) => path);
    return { error, effects, disclosures, isStopped, disturbed };
  }
}
