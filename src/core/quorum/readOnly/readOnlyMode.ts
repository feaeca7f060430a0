/**
 * Runs a read-only server while an election takes too long (`readonlymode.enabled`). The election
 * continues meanwhile, and does not touch the database.
 */

import type { Timer } from '../../ports/clock.ts';
import { SUSPECT_ZXID } from '../../wire/ids.ts';
import { ReadOnlyZooKeeperServer } from './readOnlyZooKeeperServer.ts';
import type { RolePeer } from '../role.ts';

/** An election gets at least this long, or one tick, before the server assumes that it is cut off. */
const MIN_GRACE_MS = 2_000;

const NO_SESSIONS =
  'no client can open a session in read-only mode, because localSessionsEnabled is not true';

export class ReadOnlyMode {
  readonly #peer: RolePeer;
  #grace: Timer | null = null;
  #server: ReadOnlyZooKeeperServer | null = null;

  constructor(peer: RolePeer) {
    this.#peer = peer;
  }

  get isActive(): boolean {
    return this.#server !== null;
  }

  /** Call when an election starts. */
  schedule(): void {
    const { config, world, cnxnFactory, db } = this.#peer;
    if (!config.readOnlyModeEnabled || cnxnFactory === null || this.isActive) return;
    // A server that may have lost its data has nothing to show.
    if (db.tree.lastProcessedZxid === SUSPECT_ZXID) return;
    const graceMs = Math.max(MIN_GRACE_MS, config.tickTimeMs);
    this.#grace ??= world.clock.after(graceMs, () => this.#start(graceMs));
  }

  /** Call when the election ends or the server stops. Closes all client connections. */
  stop(reason: string): void {
    this.#grace?.cancel();
    this.#grace = null;
    const server = this.#server;
    if (server === null) return;
    this.#server = null;
    this.#peer.cnxnFactory?.setServer(null);
    server.shutdown(() => this.#emit(false, reason));
  }

  #start(graceMs: number): void {
    const server = new ReadOnlyZooKeeperServer(this.#peer);
    this.#server = server;
    server.startup();
    this.#peer.cnxnFactory?.setServer(server);
    this.#emit(true, `it has found no leader for ${graceMs} ms`);
    const { probe } = this.#peer.world;
    if (!server.hasLocalSessions && probe.watches('peer')) {
      probe.emit({ topic: 'peer', type: 'warning', message: NO_SESSIONS });
    }
  }

  #emit(readOnly: boolean, reason: string): void {
    const { probe } = this.#peer.world;
    if (!probe.watches('peer')) return;
    probe.emit({ topic: 'peer', type: 'serving', serving: false, readOnly, reason });
  }
}
