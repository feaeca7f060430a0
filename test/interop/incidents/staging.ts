/**
 * Three real ZooKeeper voters, a small load, and a record of every fault. The logs have the format of a plain
 * installation.
 */

import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { issue } from '../../unit/platform/node/tls/certificates.ts';
import type { ApacheVersion } from '../frame/apache.ts';
import { until } from '../frame/until.ts';
import { type PortBlock, reservePorts } from '../frame/ports.ts';
import { writeQuorumStores } from '../frame/quorumStores.ts';
import { HOST, type Kind, ServerProcess } from '../frame/serverProcess.ts';
import { Link } from './link.ts';
import { Application, type ApplicationOptions } from './workload.ts';

/** Shorter than usual, so that an incident lasts under a minute; long enough for a busy machine. */
const CONFIG = [
  'tickTime=1000',
  'initLimit=10',
  'syncLimit=5',
  `admin.serverAddress=${HOST}`,
  'admin.serverPort=0',
  '4lw.commands.whitelist=*',
];
/** As in the `log4j.properties` that ZooKeeper 3.8 comes with. */
const LOG_PATTERN = '%d{ISO8601} [myid:%X{myid}] - %-5p [%t:%C{1}@%L] - %m%n';
const QUORUM_SASL = ['enableSasl', 'learnerRequireSasl', 'serverRequireSasl'].map(
  (key) => `quorum.auth.${key}=true`,
);
/** What a machine's own name resolves to on Debian. */
const OWN_HOST = '127.0.1.1';
const VOTER_COUNT = 3;
const PORTS_PER_SERVER = 3;

interface Place {
  readonly quorumPort: number;
  readonly electionPort: number;
  readonly clientPort: number;
}

export interface StagingOptions {
  /** These two servers are connected through links that can be cut. */
  readonly cuttable?: readonly [number, number];
  /** The third machine believes that it is this server. */
  readonly thirdIs?: number;
  /** These servers listen on another address than their peers dial. */
  readonly misplaced?: readonly number[];
  /** Servers authenticate to each other, and this one has another password. */
  readonly wrongPasswordAt?: number;
  /** Servers use TLS with each other, but one may have an untrusted certificate or lack `sslQuorum`. */
  readonly tls?: { readonly untrustedAt?: number; readonly forgottenAt?: number };
  /** Adds server 4, an observer. */
  readonly hasObserver?: boolean;
  /** Adds server 4, a voter, to every member list but this server's. */
  readonly outdatedAt?: number;
  /** This server has the quorum and election ports of its peers in the wrong order. */
  readonly swappedPortsAt?: number;
  /** Lets any client reconfigure the ensemble. */
  readonly isReconfigurable?: boolean;
  /** This server lacks the `reconfigEnabled` that the others have, and the client addresses in its member list. */
  readonly staticAt?: number;
  /** Default: `apache`. */
  readonly kind?: Kind;
  /** This server is Apache's, whatever the `kind`. */
  readonly apacheAt?: number;
  /** Default: 3.8.0. */
  readonly version?: ApacheVersion;
  /** Enables the AdminServer, with or without the libraries that it needs. */
  readonly jetty?: 'with' | 'without';
}

export class Staging {
  /** By machine: the third may have another server's number. */
  readonly machines: readonly ServerProcess[];
  readonly #folder: string;
  readonly #block: PortBlock;
  readonly #links: readonly Link[];
  readonly #applications: Application[] = [];
  readonly #doings: { readonly at: string; readonly what: string }[] = [];

  private constructor(
    machines: readonly ServerProcess[],
    folder: string,
    block: PortBlock,
    links: readonly Link[],
  ) {
    this.machines = machines;
    this.#folder = folder;
    this.#block = block;
    this.#links = links;
  }

  static async open({
    cuttable,
    thirdIs = 3,
    misplaced = [],
    wrongPasswordAt,
    tls,
    hasObserver = false,
    outdatedAt,
    swappedPortsAt,
    staticAt,
    isReconfigurable = staticAt !== undefined,
    kind = 'apache',
    apacheAt,
    version = '3.8.0',
    jetty,
  }: StagingOptions): Promise<Staging> {
    const block = await reservePorts();
    const folder = mkdtempSync(join(tmpdir(), 'tabkeeper-incident-'));
    const library = buildFaultyDisk(folder);
    const length = VOTER_COUNT + Number(hasObserver || outdatedAt !== undefined);
    const places = Array.from({ length }, (_, i) => placeAt(block.ports, i));
    const authority = issue('Staging CA', { isCa: true });
    const detours = cuttable === undefined ? null : await Detours.open(places, cuttable);
    const machines = places.map((own, i) => {
      const sid = i === 2 ? thirdIs : i + 1;
      const listed = sid === outdatedAt ? places.slice(0, VOTER_COUNT) : places;
      const servers = listed.map((place, k) => {
        // A machine with a wrong number listens on its own address all the same.
        const seen = k + 1 === sid ? own : (detours?.seen(i + 1, k + 1) ?? place);
        const host = k + 1 === sid && misplaced.includes(sid) ? OWN_HOST : HOST;
        const role = k < VOTER_COUNT || !hasObserver ? '' : ':observer';
        const clients = isReconfigurable && sid !== staticAt ? `;${HOST}:${place.clientPort}` : '';
        const ports = [seen.quorumPort, seen.electionPort];
        if (sid === swappedPortsAt && k + 1 !== sid) ports.reverse();
        return `server.${k + 1}=${host}:${ports.join(':')}${role}${clients}`;
      });
      const machineFolder = join(folder, `server.${i + 1}`);
      mkdirSync(machineFolder);
      const hasSasl = wrongPasswordAt !== undefined;
      const password = sid === wrongPasswordAt ? 'wrong' : 'right';
      return new ServerProcess(
        {
          sid,
          folder: machineFolder,
          clientPort: own.clientPort,
          configLines: [
            ...CONFIG,
            `admin.enableServer=${jetty !== undefined}`,
            `clientPort=${own.clientPort}`,
            `clientPortAddress=${HOST}`,
            ...servers,
            ...(isReconfigurable ? [`reconfigEnabled=${sid !== staticAt}`, 'skipACL=yes'] : []),
            ...(tls === undefined || sid === tls.forgottenAt
              ? []
              : writeQuorumStores(machineFolder, authority, sid !== tls.untrustedAt)),
            ...(hasSasl ? QUORUM_SASL : []),
          ],
          jvmFlags: hasSasl ? writeJaas(machineFolder, password) : [],
          environment: { LD_PRELOAD: library, FAULTY_DISK: machineFolder },
          version,
          lacksJetty: jetty === 'without',
          logPattern: LOG_PATTERN,
        },
        sid === apacheAt ? 'apache' : kind,
      );
    });
    return new Staging(machines, folder, block, detours?.links ?? []);
  }

  machine(number: number): ServerProcess {
    const found = this.machines[number - 1];
    if (found === undefined) throw new Error(`there is no machine ${number}`);
    return found;
  }

  /** The first two make the quorum, so the second of them leads unless it has the smaller number. */
  async start(...order: readonly number[]): Promise<void> {
    for (const [i, number] of order.entries()) {
      this.machine(number).start();
      if (i > 0) await this.serving(...order.slice(0, i + 1));
    }
  }

  async serving(...numbers: readonly number[]): Promise<void> {
    await until(`machines ${numbers.join(', ')} serve`, async () => {
      const modes = await Promise.all(numbers.map((number) => this.machine(number).mode()));
      return !modes.includes(null);
    });
  }

  /** Resolves when that machine's server answers, even if it does not serve clients. */
  async up(number: number): Promise<void> {
    await until(`machine ${number} is up`, async () => {
      return (await this.machine(number).ask('srvr')) !== null;
    });
  }

  /** Records the fault, and causes it. */
  async note(what: string, run: () => void | Promise<void> = () => {}): Promise<void> {
    this.#doings.push({ at: new Date().toISOString(), what });
    console.log(`  ${what}`);
    await run();
  }

  async wait(seconds: number): Promise<void> {
    await pause(seconds * 1000);
  }

  application(
    name: string,
    addresses: readonly string[] = this.machines.map(({ clientAddress }) => clientAddress),
    options?: ApplicationOptions,
  ): Application {
    const application = new Application(name, addresses, options);
    this.#applications.push(application);
    return application;
  }

  /** Adds `ms` to every flush of this machine's disk; 0 is a healthy disk. */
  slowDisk(number: number, ms: number): void {
    const file = join(this.machine(number).seat.folder, 'slow');
    if (ms === 0) rmSync(file);
    else writeFileSync(file, String(ms));
  }

  fullDisk(number: number, isFull: boolean): void {
    const file = join(this.machine(number).seat.folder, 'full');
    if (isFull) writeFileSync(file, '');
    else rmSync(file);
  }

  cutLinks(): void {
    for (const link of this.#links) link.cut();
  }

  mendLinks(): void {
    for (const link of this.#links) link.heal();
  }

  /** Saves the logs, the configurations and the record of the faults. Replaces the folder. */
  async save(target: string): Promise<void> {
    rmSync(target, { recursive: true, force: true });
    mkdirSync(target, { recursive: true });
    for (const [i, machine] of this.machines.entries()) {
      const name = join(target, `server.${i + 1}`);
      const plain = (text: string): string => withUsualFolders(text, machine);
      writeFileSync(`${name}.log`, plain(machine.log()));
      const config = readFileSync(join(machine.seat.folder, 'zoo.cfg'), 'utf8');
      writeFileSync(`${name}.cfg`, plain(config));
      const monitored = machine.running ? await machine.ask('mntr') : null;
      if (monitored !== null) writeFileSync(`${name}.mntr`, monitored);
    }
    writeFileSync(join(target, 'done.json'), `${JSON.stringify(this.#doings, null, 2)}\n`);
  }

  async stopApplications(): Promise<void> {
    await Promise.all(this.#applications.map((application) => application.stop()));
    this.#applications.length = 0;
  }

  async close(): Promise<void> {
    for (const link of this.#links) link.close();
    await Promise.all(this.machines.map((machine) => machine.close()));
    await this.#block.release();
    rmSync(this.#folder, { recursive: true, force: true });
  }
}

/** The links between two machines, as each of them sees the other. */
class Detours {
  readonly links: readonly Link[];
  readonly #seen: ReadonlyMap<string, Place>;

  private constructor(links: readonly Link[], seen: ReadonlyMap<string, Place>) {
    this.links = links;
    this.#seen = seen;
  }

  static async open(
    places: readonly Place[],
    [one, other]: readonly [number, number],
  ): Promise<Detours> {
    const links: Link[] = [];
    const seen = new Map<string, Place>();
    const electionPorts = new Map<number, number>();
    // A server that is dialled for an election dials back to the address it was told: that must be the link's.
    const rewrite = (chunk: Buffer): Buffer => withPorts(chunk, electionPorts);
    for (const [from, to] of [
      [one, other],
      [other, one],
    ] as const) {
      const place = places[to - 1];
      if (place === undefined) throw new Error(`there is no machine ${to}`);
      const quorum = await Link.open(0, place.quorumPort);
      const election = await Link.open(0, place.electionPort, rewrite);
      electionPorts.set(place.electionPort, election.port);
      links.push(quorum, election);
      seen.set(`${from} ${to}`, {
        quorumPort: quorum.port,
        electionPort: election.port,
        clientPort: place.clientPort,
      });
    }
    return new Detours(links, seen);
  }

  seen(from: number, to: number): Place | undefined {
    return this.#seen.get(`${from} ${to}`);
  }
}

/** Every port has five digits, so the length of the text stays. */
function withPorts(chunk: Buffer, ports: ReadonlyMap<number, number>): Buffer {
  let text = chunk.toString('latin1');
  for (const [from, to] of ports) text = text.replaceAll(`${HOST}:${from}`, `${HOST}:${to}`);
  return Buffer.from(text, 'latin1');
}

function placeAt(ports: readonly number[], index: number): Place {
  const [clientPort, quorumPort, electionPort] = ports.slice(index * PORTS_PER_SERVER);
  if (clientPort === undefined || quorumPort === undefined || electionPort === undefined) {
    throw new Error('too few ports are reserved');
  }
  return { clientPort, quorumPort, electionPort };
}

/** A machine of its own would have them. */
const withUsualFolders = (text: string, { dataDir, seat }: ServerProcess): string =>
  text.replaceAll(dataDir, '/var/lib/zookeeper').replaceAll(seat.folder, '/etc/zookeeper/conf');

/** Returns the JVM flags that select the file. */
function writeJaas(folder: string, password: string): readonly string[] {
  const file = join(folder, 'jaas.conf');
  const login = 'org.apache.zookeeper.server.auth.DigestLoginModule required';
  writeFileSync(
    file,
    `QuorumServer { ${login} user_zk="${password}"; };
QuorumLearner { ${login} username="zk" password="${password}"; };`,
  );
  return [`-Djava.security.auth.login.config=${file}`, '-Dzookeeper.fips-mode=false'];
}

function buildFaultyDisk(folder: string): string {
  const library = join(folder, 'faultyDisk.so');
  const source = fileURLToPath(new URL('./faultyDisk.c', import.meta.url));
  execFileSync('cc', ['-shared', '-fPIC', '-O1', '-o', library, source, '-ldl']);
  return library;
}
