/** Runs a fault script on any platform. It only observes what clients can see. */

import assert from 'node:assert/strict';
import type { Expectation, FaultScript, PlatformName, Role, TabChange } from './scripts.ts';

export interface Write {
  /** From the request to its acknowledgement. */
  readonly tookMs: number;
  /** How far the new znode's creation time is ahead of the true time. */
  readonly clockAheadMs: number;
}

export type ClientEvent = 'connected' | 'disconnected' | 'expired';

export interface ObservedClient {
  /** How a fault names it. */
  readonly name: string;
  /** Everything that happened after it first connected. */
  events(): Promise<readonly ClientEvent[]>;
}

/** Three servers, numbered 1 to 3, that all serve. */
export interface Platform {
  readonly name: PlatformName;
  readonly leader: number;
  /** Resolves with the reason if the fault is refused, otherwise with null. */
  fault(line: string): Promise<string | null>;
  /** Omitted where servers have no tab. */
  readonly tabs?: Record<TabChange['tabs'], (server: number) => Promise<unknown>>;
  /** Creates a znode through this server only. Null if that fails or takes longer than the limit. */
  write(server: number, limitMs: number): Promise<Write | null>;
  connect(server: number): Promise<ObservedClient>;
  /** Lets time pass, which is simulated in the lab. */
  elapse(durationMs: number): Promise<void>;
}

/** How long to wait for something that must not happen. Far below any server or client timeout. */
const QUIET_MS = 700;
/** Longest wait for one write that should succeed. Below the time after which servers give up on each other. */
const WRITE_LIMIT_MS = 4_000;
const POLL_MS = 100;
const MAX_POLL_COUNT = 300;
const MAX_WRITE_COUNT = 15;
/** A server that restarts behind a fault doubles the pause between its votes, and is heard that much later after `heal`. */
const MAX_WRITE_COUNT_AFTER_REOPENING = 45;
const HOUR_MS = 3_600_000;

export async function runScript({ steps }: FaultScript, platform: Platform): Promise<void> {
  const { leader } = platform;
  const [A = 0, B = 0] = [1, 2, 3].filter((server) => server !== leader);
  const run = new ScriptRun(platform, { L: leader, A, B }, await platform.connect(A));
  for (const [index, step] of steps.entries()) {
    const label = `step ${index + 1}, ${JSON.stringify(step)}`;
    if (typeof step === 'string') assert.equal(await run.fault(step), null, label);
    else if ('tabs' in step) await run.changeTabs(step, label);
    else await run.check(step, label);
  }
}

class ScriptRun {
  readonly #platform: Platform;
  readonly #servers: Readonly<Record<Role, number>>;
  readonly #client: ObservedClient;
  #maxWriteCount = MAX_WRITE_COUNT;

  constructor(platform: Platform, servers: Record<Role, number>, client: ObservedClient) {
    this.#platform = platform;
    this.#servers = servers;
    this.#client = client;
  }

  fault(line: string): Promise<string | null> {
    const names: Record<string, string | number> = { ...this.#servers, client: this.#client.name };
    return this.#platform.fault(line.replace(/\w+/g, (word) => String(names[word] ?? word)));
  }

  async changeTabs({ tabs: change, of }: TabChange, label: string): Promise<void> {
    const { tabs } = this.#platform;
    this.#maxWriteCount = MAX_WRITE_COUNT_AFTER_REOPENING;
    const line = `${change === 'close' ? 'stop' : 'start'} ${of.join(' ')}`;
    if (tabs === undefined) assert.equal(await this.fault(line), null, label);
    else await Promise.all(of.map((role) => tabs[change](this.#servers[role])));
  }

  async check(expected: Expectation, label: string): Promise<void> {
    if ('writable' in expected) {
      await this.#checkWritable(expected.writable, label);
    } else if ('slowWrite' in expected) {
      const { tookMs } = await this.#writeWithRetries(expected.slowWrite, label);
      assert.ok(tookMs >= expected.atLeastMs, `${label}: it took ${tookMs} ms`);
    } else if ('writesAtOnce' in expected) {
      const server = this.#servers[expected.writesAtOnce];
      assert.ok(await this.#platform.write(server, WRITE_LIMIT_MS), label);
    } else if ('clockAheadHours' in expected) {
      const { clockAheadMs } = await this.#writeWithRetries('L', label);
      const errorMs = Math.abs(clockAheadMs - expected.clockAheadHours * HOUR_MS);
      assert.ok(errorMs < 60_000, `${label}: it is ${clockAheadMs} ms ahead`);
    } else if ('client' in expected) {
      await this.#checkClient(expected.client, label);
    } else {
      const reason = await this.fault(expected.refused);
      if (expected.ignoredOn.includes(this.#platform.name)) assert.equal(reason, null, label);
      else assert.ok(reason?.includes(expected.reason), `${label}: the answer was ${reason}`);
    }
  }

  async #checkWritable(writable: readonly Role[], label: string): Promise<void> {
    for (const role of writable) await this.#writeWithRetries(role, label);
    for (const role of ['L', 'A', 'B'] as const) {
      if (writable.includes(role)) continue;
      const write = await this.#platform.write(this.#servers[role], QUIET_MS);
      assert.equal(write, null, `${label}: a write through ${role} was acknowledged`);
    }
  }

  async #writeWithRetries(role: Role, label: string): Promise<Write> {
    for (let count = 0; count < this.#maxWriteCount; count++) {
      const write = await this.#platform.write(this.#servers[role], WRITE_LIMIT_MS);
      if (write !== null) return write;
      await this.#platform.elapse(QUIET_MS);
    }
    assert.fail(`${label}: no write through ${role} was acknowledged`);
  }

  async #checkClient(
    expected: Extract<Expectation, { client: string }>['client'],
    label: string,
  ): Promise<void> {
    switch (expected) {
      case 'staysConnected':
        await this.#platform.elapse(QUIET_MS);
        return assert.deepEqual(await this.#client.events(), [], label);
      case 'losesConnection':
        // Long before the client's own timeout would end a silent connection.
        return this.#untilClient('disconnected', label, WRITE_LIMIT_MS / POLL_MS);
      case 'staysAway':
        await this.#untilClient('disconnected', label);
        await this.#platform.elapse(3 * QUIET_MS);
        return assert.deepEqual([...new Set(await this.#client.events())], ['disconnected'], label);
      case 'returns':
        await this.#untilClient('connected', label);
        return assert.ok(!(await this.#client.events()).includes('expired'), label);
      case 'expires':
        return this.#untilClient('expired', label);
    }
  }

  async #untilClient(event: ClientEvent, label: string, pollCount = MAX_POLL_COUNT): Promise<void> {
    for (let count = 0; count < pollCount; count++) {
      if ((await this.#client.events()).includes(event)) return;
      await this.#platform.elapse(POLL_MS);
    }
    assert.fail(`${label}: the client saw [${(await this.#client.events()).join(', ')}]`);
  }
}
