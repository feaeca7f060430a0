/** Summarises how a run ends, so that branches can be compared. */

import { CONTINUATION_DURATION_MS } from './continuations.ts';
import type { LabClientEvent, RequestResult as Answer } from './labClient.ts';
import type { LabListener, LabWorld } from './labWorld.ts';
import { measureLongestOutageMs } from './outages.ts';
import { Playback } from './playback.ts';
import type { Run } from '../../inspect/runs/run.ts';
import { findLastWriteIndex, parseWriteTarget } from './scriptWrites.ts';
import { servingLeader } from './servingLeader.ts';

/** The extra client's name. It cannot clash with the run's clients, whose names are never empty. */
const READER_NAME = '';
const LONGEST_READ_MS = 1_000;

export interface RunOutcome {
  /** The final leader, or null. */
  readonly leader: number | null;
  /** The longest time without a leader, after the first election. */
  readonly outageMs: number;
  /**
   * The most recently written znode, as read by a client. Null if there was no write, or if no
   * server replies. Also null if the znode's path is unknown, because a sequential create got no
   * reply.
   */
  readonly node: ReadNode | null;
}

interface ReadNode {
  readonly path: string;
  /** Null if the znode does not exist. */
  readonly text: string | null;
}

/** Plays until the last command has taken effect. Yields null between slices of work, then the result. */
export function* simulateRunOutcome(run: Run): Generator<RunOutcome | null, void> {
  const reader = new Reader();
  const playback = new Playback(run, reader);
  const { world } = playback;
  const outageMs = yield* measureLongestOutageMs(playback, {
    commandCount: run.commands.length,
    endMs: (run.commands.at(-1)?.timeMs ?? 0) + CONTINUATION_DURATION_MS[run.setup.pace],
    from: 'served',
  });
  const sid = servingLeader(world.ensemble);
  const leader = sid === null ? null : Number(sid);
  const write = run.commands[findLastWriteIndex(run, playback.position) ?? -1];
  const path = write === undefined ? null : reader.writtenPath(write.command);
  const node = leader === null || path === null ? null : reader.read(world, leader, path);
  yield { leader, outageMs, node };
}

/** An extra client that connects after the run has ended. */
class Reader implements LabListener {
  #isConnected = false;
  #answer: Answer | null = null;
  /** The paths that sequential creates got, by client and requested path. Null if there was no reply. */
  readonly #createdPaths = new Map<string, string | null>();

  /** Returns the path of the znode that the run's last write command wrote, or null if it is unknown. */
  writtenPath(command: string): string | null {
    const { client, path } = parseWriteTarget(command);
    const created = this.#createdPaths.get(`${client} ${path}`);
    return created === undefined ? path : created;
  }

  read(world: LabWorld, server: number, path: string): ReadNode | null {
    world.connect(READER_NAME, server);
    world.time.runUntil(() => this.#isConnected, LONGEST_READ_MS);
    world.withClient(READER_NAME, (client) => client.ask({ op: 'read', path, watch: false }));
    world.time.runUntil(() => this.#answer !== null, LONGEST_READ_MS);
    if (this.#answer?.kind === 'done') return { path, text: this.#answer.text ?? '' };
    return this.#answer?.kind === 'refused' ? { path, text: null } : null;
  }

  readonly topics = [];

  record(): void {}

  client(name: string, event: LabClientEvent): void {
    if (name !== READER_NAME) return this.#noteCreatedPath(name, event);
    if (event.type === 'connected') this.#isConnected = true;
    else if (event.type === 'answered') this.#answer = event.outcome;
  }

  #noteCreatedPath(name: string, event: LabClientEvent): void {
    if (event.type !== 'asked' && event.type !== 'answered') return;
    const { request } = event;
    if (request.op === 'read' || request.op === 'sync') return;
    const key = `${name} ${request.path}`;
    const outcome = event.type === 'answered' ? event.outcome : null;
    const isSequential = request.op === 'create' && request.kind === 'sequential';
    if (!isSequential || outcome?.kind === 'refused') this.#createdPaths.delete(key);
    else this.#createdPaths.set(key, outcome?.kind === 'done' ? outcome.text : null);
  }
}
