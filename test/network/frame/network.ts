/**
 * Builds hosts, switches and routers on this machine from network namespaces and veth pairs. They
 * have no route out, so test traffic stays inside. Needs root and iproute2, plus nftables for
 * routers and filters.
 */

import { execFileSync } from 'node:child_process';
import { setTimeout as delay } from 'node:timers/promises';

/** Identifies this run, so that its namespaces do not collide with those left by earlier runs. */
const RUN = `tk${process.pid}`;

const ip = (...args: readonly string[]): string =>
  execFileSync('ip', args, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'] });

/** A switch, and the first three octets of its addresses. */
export interface Segment {
  readonly name: string;
  readonly prefix: string;
}

export class Host {
  /** The name of its namespace. */
  readonly name: string;
  address: string;
  /** The namespace of the switch that it is plugged into. */
  switchName = '';

  constructor(name: string, address: string) {
    this.name = name;
    this.address = address;
  }

  /** Wraps a command so that it runs on this host. */
  command(...words: readonly string[]): readonly string[] {
    return ['ip', 'netns', 'exec', this.name, ...words];
  }

  run(...words: readonly string[]): string {
    const [program = '', ...args] = this.command(...words);
    return execFileSync(program, args, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'] });
  }

  /** Adds nftables rules, one per string. */
  filter(...rules: readonly string[]): void {
    for (const rule of rules) this.run('nft', rule);
  }

  /** Drops every packet in both directions for that long, without telling the sender. Returns how many it dropped. */
  async dropPackets(durationMs: number): Promise<number> {
    const nft = (rule: string): string => ip('netns', 'exec', this.switchName, 'nft', rule);
    const rules = ['saddr', 'daddr'].map(
      (end) => `ip ${end} ${this.address} counter name lost drop;`,
    );
    nft(
      `table bridge gap { counter lost { }; chain pass { type filter hook forward priority 0; ${rules.join(' ')} }; }`,
    );
    await delay(durationMs);
    const counter = nft('list counter bridge gap lost');
    nft('delete table bridge gap');
    return Number(/packets (\d+)/.exec(counter)?.[1]);
  }

  /** Limits what it sends to other hosts. Null lifts the limit. */
  limitRate(kilobitsPerSecond: number | null): void {
    const queue =
      kilobitsPerSecond === null
        ? 'pfifo'
        : `tbf rate ${kilobitsPerSecond}kbit burst 16kb latency 200ms`;
    this.run('tc', 'qdisc', 'replace', 'dev', 'lan', 'root', ...queue.split(' '));
  }

  /** As when it leaves the Wi-Fi. `TestNetwork.plug` brings it back. */
  removeAddress(): void {
    ip('-n', this.name, 'address', 'flush', 'dev', 'lan');
  }
}

export class TestNetwork {
  readonly #namespaces: string[] = [];
  #cableCount = 0;

  /** `prefix`: `10.77.0` */
  segment(prefix: string): Segment {
    const name = this.#namespace();
    ip('-n', name, 'link', 'add', 'switch', 'type', 'bridge');
    ip('-n', name, 'link', 'set', 'switch', 'up');
    return { name, prefix };
  }

  /**
   * `number` is the last octet of its address. Its default gateway is number 1, whether or not that
   * exists.
   */
  host(segment: Segment, number: number): Host {
    const host = new Host(this.#namespace(), '');
    this.plug(host, segment, number);
    return host;
  }

  /** Moves a host to another switch. */
  plug(host: Host, segment: Segment, number: number): void {
    if (host.address !== '') ip('-n', host.name, 'link', 'delete', 'lan');
    this.#cable(host.name, 'lan', segment, number);
    ip('-n', host.name, 'route', 'add', 'default', 'via', `${segment.prefix}.1`);
    host.address = `${segment.prefix}.${number}`;
    host.switchName = segment.name;
  }

  /** A second interface without a default route, like that of a virtual machine or a container. */
  addInterface(host: Host, segment: Segment, number: number): void {
    this.#cable(host.name, 'second', segment, number);
  }

  /**
   * A network behind its own router on the `street`. The router uses symmetric NAT, as corporate
   * and mobile networks do, so knowing the public address does not help and only TURN works.
   */
  home(street: Segment, number: number, prefix: string): Segment {
    const home = this.segment(prefix);
    const router = this.host(street, number);
    this.#cable(router.name, 'home', home, 1);
    router.run('sysctl', '-qw', 'net.ipv4.ip_forward=1');
    router.filter(
      'add table ip nat',
      'add chain ip nat out { type nat hook postrouting priority 100; }',
      'add rule ip nat out oifname "lan" masquerade random,fully-random',
      'add table ip filter',
      'add chain ip filter in { type filter hook forward priority 0; }',
      'add rule ip filter in iifname "lan" ct state new drop',
    );
    return home;
  }

  /** Removes everything. Programs that still run on the hosts lose their network. */
  remove(): void {
    for (const name of this.#namespaces.splice(0)) ip('netns', 'delete', name);
  }

  #namespace(): string {
    const name = `${RUN}-${this.#namespaces.length}`;
    ip('netns', 'add', name);
    this.#namespaces.push(name);
    ip('-n', name, 'link', 'set', 'lo', 'up');
    return name;
  }

  #cable(name: string, device: string, segment: Segment, number: number): void {
    const plug = `port${++this.#cableCount}`;
    const end = ['peer', 'name', plug, 'netns', segment.name];
    ip('link', 'add', device, 'netns', name, 'type', 'veth', ...end);
    ip('-n', segment.name, 'link', 'set', plug, 'master', 'switch', 'up');
    ip('-n', name, 'address', 'add', `${segment.prefix}.${number}/24`, 'dev', device);
    // An IPv6 link-local address would become valid a second or two later. Chromium takes that for a change of network,
    // and aborts the requests of a page that is loading.
    ip('-n', name, 'link', 'set', device, 'addrgenmode', 'none');
    ip('-n', name, 'link', 'set', device, 'up');
  }
}
