/** The members of a test ensemble, and the `reconfig` requests that change them. */

import { createHash, randomUUID } from 'node:crypto';
import { parseQuorumVerifier } from '../core/config/configText.ts';
import { QuorumServer } from '../core/config/quorumServer.ts';
import { memberLines, type QuorumVerifier } from '../core/config/quorumVerifier.ts';
import type { Clock } from '../core/ports/clock.ts';
import type { ConfigStore, StoredConfigs } from '../core/storage/configStore.ts';
import { sid as sidOf } from '../core/wire/ids.ts';
import { FaultError } from '../faults/fault.ts';
import { type MemberRole, type Members, toReconfigRequest } from '../faults/membershipCommand.ts';
import type { ZooKeeper } from '../platform/node/client.ts';
import { allocateServerLine } from './ensembleConfig.ts';
import { type EnsembleOptions, type ServerSettings } from './ensembleOptions.ts';
import type { PortReservations } from './portReservations.ts';

export class EnsembleMembers {
  readonly #settings: ServerSettings;
  readonly #credentials = `super:${randomUUID()}`;
  /** Every server's addresses, including those of servers that are not members. */
  readonly #known = new Map<number, QuorumServer>();
  #verifier: QuorumVerifier;

  constructor({ settings = {} }: EnsembleOptions, initial: QuorumVerifier) {
    this.#settings = settings;
    this.#verifier = initial;
    this.#remember(initial);
  }

  /** The newest configuration that a server has activated. */
  get verifier(): QuorumVerifier {
    return this.#verifier;
  }

  get current(): Members {
    const { votingMembers, observingMembers } = this.#verifier;
    return {
      voters: Array.from(votingMembers.keys(), Number),
      observers: Array.from(observingMembers.keys(), Number),
    };
  }

  /** The lowest id above every id that was ever used. */
  get nextId(): number {
    return Math.max(...this.#known.keys()) + 1;
  }

  /** The settings that let this class reconfigure the servers. The user's own settings take precedence. */
  get defaultSettings(): ServerSettings {
    if (this.#settings.reconfigEnabled !== true) return {};
    const digest = createHash('sha1').update(this.#credentials).digest('base64');
    return { standaloneEnabled: false, superDigest: `super:${digest}` };
  }

  /** Call with each configuration that a server reports as active, whoever has asked for it. */
  activated(text: string): void {
    const verifier = parseQuorumVerifier(text);
    if (verifier.version <= this.#verifier.version) return;
    this.#verifier = verifier;
    this.#remember(verifier);
  }

  /** @throws FaultError if the settings do not let this class reconfigure the servers */
  checkReconfigurable(): void {
    if (this.#settings.reconfigEnabled !== true) {
      throw new FaultError(
        'the members can only change in an ensemble that was started with the setting reconfigEnabled=true.',
      );
    }
    if (this.#settings.superDigest !== undefined && this.#settings.skipACL !== true) {
      throw new FaultError(
        'this ensemble has your own superDigest, so only your own client can send reconfig requests.',
      );
    }
  }

  /** The configuration file of a joining server: the current members and itself, on free ports. */
  async joinerConfig(server: number, ports: PortReservations): Promise<QuorumVerifier> {
    const line = await allocateServerLine(server, ports);
    const config = parseQuorumVerifier(
      [...memberLines(this.#verifier.allMembers), line].join('\n'),
    );
    this.#remember(config);
    return config;
  }

  /** Sends the request as the super user. Returns the version of the new configuration. */
  async change(client: ZooKeeper, after: Members): Promise<bigint> {
    await client.addAuth('digest', this.#credentials);
    const lineOf = (server: number, role: MemberRole): string => {
      const known = this.#known.get(server);
      if (known === undefined) throw new FaultError(`there is no server ${server}.`);
      const member = new QuorumServer(sidOf(server), known.endpoints, role, known.clientAddress);
      return `server.${server}=${member.toString()}`;
    };
    const { stat } = await client.reconfigure(toReconfigRequest(this.current, after, lineOf));
    return stat.mzxid;
  }

  #remember({ allMembers }: QuorumVerifier): void {
    for (const [sid, member] of allMembers) this.#known.set(Number(sid), member);
  }
}

/**
 * Stands in for a server's configuration files. They outlive its restarts and its data, but not the ensemble, because
 * the next ensemble on the same `dataDir` gets other ports.
 */
export class MemoryConfigFiles {
  #saved: StoredConfigs | null = null;

  /** `clock` belongs to one run of the server, so a crashed server gets no more callbacks. */
  open(clock: Clock): ConfigStore {
    return {
      load: (done) => void clock.soon(() => done({ ok: true, value: this.#saved })),
      save: (configs, done) => {
        this.#saved = configs;
        clock.soon(() => done({ ok: true, value: undefined }));
      },
    };
  }
}
