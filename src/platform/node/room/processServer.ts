/**
 * The server of a process that has joined a room: a {@link ServerHost} on a data directory, connected to the other servers
 * by the room's peer links. Faults stop and restart the server while the process stays in the room.
 */

import { arch, hostname, release, type } from 'node:os';
import { errorMessage } from '../../../core/base/errors.ts';
import { askFourLetterWord } from '../../../client/fourLetterWord.ts';
import { assert } from '../../../core/base/assert.ts';
import { parseQuorumVerifier } from '../../../core/config/configText.ts';
import type { Network } from '../../../core/ports/network.ts';
import type { Probe } from '../../../core/ports/probe.ts';
import type { PeerStatus } from '../../../core/quorum/runningPeer.ts';
import { startMember } from '../../../core/quorum/startMember.ts';
import { type SessionId, sessionId } from '../../../core/wire/ids.ts';
import { FaultError } from '../../../faults/fault.ts';
import { FaultyNetwork } from '../../../faults/faultyNetwork.ts';
import { HEALTHY, type ServerCondition } from '../../../faults/serverCondition.ts';
import type { ServerFaults } from '../../../faults/serverFaults.ts';
import { ServerHost } from '../../../faults/serverHost.ts';
import type { ServerParts } from '../../../faults/serverInstance.ts';
import { createViewerPolicy } from '../../../room/audience/viewerPolicy.ts';
import { roomConfig } from '../../../room/membership/roomConfig.ts';
import { formatRoomMembers } from '../../../room/membership/seats/roomMembership.ts';
import { formatSeatHost } from '../../../room/membership/seats/seats.ts';
import { VOTER_COUNTS } from '../../../room/membership/invites/roomLink.ts';
import type { FaultyServer } from '../../../room/control/seatFaults.ts';
import { loopback } from '../../../room/transport/loopback.ts';
import type { Pipe, PipeHandler } from '../../../room/transport/pipe.ts';
import { type PipeHeader, SEATLESS } from '../../../room/transport/pipeMux.ts';
import { PipeNetwork } from '../../../room/transport/pipeNetwork.ts';
import { FileDisk } from '../fileDisk.ts';
import { nodeClock, nodeRandom } from '../nodeClock.ts';

export interface ProcessServerOptions {
  readonly sid: number;
  /** The room's newest configuration, as text. */
  readonly members: () => string;
  readonly superCredentials: string;
  readonly readOnlyMode?: boolean | undefined;
  /** See `RoomControl.editors`. */
  readonly editors: () => readonly number[] | null;
  readonly probe: Probe;
  /** Connects to another server. Returns null if that server is not in the room. */
  readonly dial: (header: PipeHeader, handler: PipeHandler) => Pipe | null;
  readonly openDirectory: () => { readonly dataDir: string; readonly isNewServer: boolean };
  readonly wipeDirectory: () => void;
  /** Called when a restart fails. */
  readonly failed: (reason: string) => void;
}

interface ProcessParts extends ServerParts {
  readonly pipes: PipeNetwork;
  learnMembers(): void;
}

export class ProcessServer implements FaultyServer {
  readonly #options: ProcessServerOptions;
  readonly #host = new ServerHost<ProcessParts>(nodeClock);
  /** True while the server is stopped because of an injected disk-full fault. */
  #waitsForDisk = false;
  #hasLeft = false;

  constructor(options: ProcessServerOptions) {
    this.#options = options;
  }

  get sid(): number {
    return this.#options.sid;
  }

  get running(): boolean {
    return this.#host.isStarted;
  }

  get leads(): boolean {
    const { state, serving } = this.status() ?? {};
    return state === 'LEADING' && serving === true;
  }

  /** Null while the server is not running. */
  status(): PeerStatus | null {
    return this.#host.instance?.peer?.status() ?? null;
  }

  /** Connects clients in this process to the server. Null while it is not running. */
  get localNetwork(): Network | null {
    const pipes = this.#host.instance?.parts.pipes;
    return pipes === undefined ? null : connectLocally(pipes);
  }

  /** Gives a server without a leader the room's newest configuration. It may know none of the current voters. */
  learnMembers(): void {
    if (this.status()?.state === 'LOOKING') this.#host.instance?.parts.learnMembers();
  }

  /** Accepts a connection. Returns null if the server is not running. */
  incoming(header: PipeHeader, pipe: Pipe): PipeHandler | null {
    return this.#host.instance?.parts.pipes.incoming(header, pipe) ?? null;
  }

  /** Like {@link start}, but rejects with a message for the user if the directory cannot be used. */
  async launch(): Promise<void> {
    if (this.#hasLeft) return;
    this.#waitsForDisk = false;
    await this.#host.start((faults) => this.#createParts(faults));
  }

  start(): void {
    this.launch().catch((error: unknown) => {
      this.#options.failed(`Server ${this.sid} could not start again: ${errorMessage(error)}`);
    });
  }

  stop(): void {
    this.#waitsForDisk = false;
    void this.#host.stop();
  }

  crash(): void {
    this.#waitsForDisk = false;
    void this.#host.crash();
  }

  restart(): void {
    this.crash();
    this.start();
  }

  async wipe(): Promise<void> {
    this.#waitsForDisk = false;
    try {
      await this.#host.wipe(this.#options.wipeDirectory);
    } catch (error) {
      throw new FaultError(`The disk of server ${this.sid} was not wiped: ${errorMessage(error)}`);
    }
  }

  /**
   * Call when the server has exited by itself. Returns true if the cause is an injected full disk; the server then
   * restarts when that fault ends.
   */
  waitsForDisk(): boolean {
    if (this.#host.condition.disk !== 'full') return false;
    this.stop();
    this.#waitsForDisk = true;
    return true;
  }

  setCondition(condition: ServerCondition): Promise<void> {
    this.#host.setCondition(condition);
    if (this.#waitsForDisk && condition.disk !== 'full') this.start();
    return Promise.resolve();
  }

  break(server: number): void {
    this.#host.instance?.parts.connections.break(server);
  }

  expire(session: SessionId): void {
    this.#host.instance?.peer?.expireSession(session);
  }

  async sessions(): Promise<readonly SessionId[]> {
    const network = this.localNetwork;
    try {
      return network === null ? [] : await listSessions(this.sid, network);
    } catch (error) {
      throw new FaultError(`Server ${this.sid} did not list its sessions: ${errorMessage(error)}`);
    }
  }

  /** Clears all faults and shuts the server down permanently. */
  async leave(): Promise<void> {
    this.#hasLeft = true;
    this.#host.setCondition(HEALTHY);
    await this.#host.stop();
  }

  #createParts(faults: ServerFaults): ProcessParts {
    const { sid, members, superCredentials, readOnlyMode, probe, dial, openDirectory } =
      this.#options;
    const { dataDir, isNewServer } = openDirectory();
    const config = {
      ...roomConfig({ sid, members: members(), superCredentials, readOnlyMode }, isNewServer),
      dataDir,
      dataLogDir: dataDir,
      writePolicy: createViewerPolicy(this.#options.editors),
    };
    const { sid: self, quorumVerifier: verifier } = config;
    assert(self !== null && verifier !== null, 'a seat is a member of its room');
    const pipes = new PipeNetwork(
      sid,
      (header, handler) => dial(header, handler) ?? unreachable(header, handler),
      nodeClock,
    );
    // Every possible seat, because a removed one can be added again.
    const seats = parseQuorumVerifier(formatRoomMembers(Math.max(...VOTER_COUNTS))).allMembers;
    const serverAt = new Map(
      [...seats].flatMap(([member, { quorumAddress, electionAddress }]) => [
        [quorumAddress, Number(member)],
        [electionAddress, Number(member)],
      ]),
    );
    const network = new FaultyNetwork({ inner: pipes, clock: nodeClock, faults, serverAt });
    const disk = new FileDisk(config);
    let peer: ReturnType<typeof startMember> | null = null;
    return {
      pipes,
      learnMembers: () => peer?.learnConfig(parseQuorumVerifier(members())),
      network,
      connections: network,
      random: nodeRandom,
      probe,
      openDisk: () => disk,
      startPeer: (world) =>
        (peer = startMember(config, { sid: self, verifier }, world, { environment: ENVIRONMENT })),
      close: () => disk.close(),
    };
  }
}

function connectLocally(pipes: PipeNetwork): Network {
  const connect = (header: PipeHeader, handler: PipeHandler): Pipe =>
    loopback(nodeClock, handler, (pipe) => pipes.incoming(header, pipe));
  return new PipeNetwork(SEATLESS, connect, nodeClock);
}

/** Sends `dump` to the server. A leader lists all open sessions. */
async function listSessions(sid: number, network: Network): Promise<readonly SessionId[]> {
  const text = await askFourLetterWord({ clock: nodeClock, network }, formatSeatHost(sid), 'dump');
  const ids = text.matchAll(/^\t(0x[\da-f]+)$/gm);
  return [...ids].map(([, id = '0']) => sessionId(BigInt.asIntN(64, BigInt(id))));
}

function unreachable({ to }: PipeHeader, handler: PipeHandler): Pipe {
  queueMicrotask(() => handler.closed(`server ${to} is not in the room`));
  return { send: () => {}, close: () => {} };
}

const ENVIRONMENT = [
  ['host.name', hostname()],
  ['node.version', process.version],
  ['os.name', type()],
  ['os.arch', arch()],
  ['os.version', release()],
  ['user.dir', process.cwd()],
] as const;
